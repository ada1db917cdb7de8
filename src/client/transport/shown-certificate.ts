import { connect, isIP } from 'node:net'
import { checkServerIdentity, type PeerCertificate } from 'node:tls'
import { splitAddress } from '../../model/address.js'
import { systemAuthorities } from '../../rpc/system-authorities.js'
import { encrypted } from '../../rpc/tls-handshake.js'
import { readAuthority } from './authority.js'

const CONNECT_MS = 3_000

/** The certificate that a node shows to its clients. */
export interface ShownCertificate {
  /** Milliseconds since the epoch. */
  readonly fromMs: number
  readonly untilMs: number
  /** Whether the address that was asked is one of its names. */
  readonly isForAddress: boolean
  /** Its names and addresses, as `DNS:registry-1.example, IP Address:10.0.0.1`. */
  readonly names: string
  /** Whether it would be accepted. Undefined if no authority was given. */
  readonly isTrusted: boolean | undefined
}

/**
 * Asks a node for its certificate, and accepts any.
 * @param address host:port for clients
 * @param authority file of the authority that should have signed it, or `system`
 * @throws the system's error, or that of OpenSSL if the node does not encrypt
 */
export async function readShownCertificate(
  address: string,
  authority: string | undefined,
): Promise<ShownCertificate> {
  const { host, port } = splitAddress(address)
  const socket = connect({ host, port, timeout: CONNECT_MS })
  socket.once('timeout', () => socket.destroy(new Error(`no answer within ${CONNECT_MS} ms`)))
  const trusted = authority === undefined ? undefined : readAuthority(authority, '--ca')
  const secured = await encrypted(socket, {
    host,
    ...(isIP(host) === 0 && { servername: host }),
    ca: trusted === undefined ? systemAuthorities() : Buffer.from(trusted),
    rejectUnauthorized: false,
  })
  try {
    const certificate: PeerCertificate = secured.getPeerCertificate()
    return {
      fromMs: Date.parse(certificate.valid_from),
      untilMs: Date.parse(certificate.valid_to),
      isForAddress: checkServerIdentity(host, certificate) === undefined,
      names: certificate.subjectaltname ?? 'none',
      isTrusted: authority === undefined ? undefined : secured.authorized,
    }
  } finally {
    secured.destroy()
  }
}
