import { connect, type Socket } from 'node:net'
import { createSecureContext, type SecureContext, type TLSSocket } from 'node:tls'
import { CallCredentials, ChannelCredentials } from '@grpc/grpc-js'
import type { NodeId } from '../model/node-id.js'
import type { PeerSecurity } from './peer-security.js'
import { encrypted } from './tls-handshake.js'

export interface MemberTlsOptions {
  /** Certificate and key of this node, as PEM. */
  readonly certificate: { readonly cert: string; readonly key: string }
  /** Whether peers that speak plain text are refused. Otherwise they are taken for an older release. */
  readonly requireTls: boolean
  readonly recognise: PeerSecurity['recognise']
  /** Called if a peer speaks only plain text. If it throws, nothing is sent. */
  readonly onPlainText: (peer: NodeId) => void
}

/**
 * Encrypts the connections between members. Each side shows a certificate, and no authority has to sign it. Whether it is the right
 * one is decided at the hello (`admit`), when the peer has said which node it is.
 */
export function memberTls(options: MemberTlsOptions): PeerSecurity {
  const { requireTls, recognise } = options
  const certificate = { ...options.certificate, minVersion: 'TLSv1.3' } as const
  const context = createSecureContext(certificate)
  return {
    port: {
      tls: { certificate: () => certificate, mutual: true },
      requireTls,
    },
    channelTo: (peer) =>
      new MemberCredentials(context, requireTls ? undefined : () => options.onPlainText(peer)),
    recognise,
  }
}

/** Encrypts the connection of a node that is no member yet. It goes on only if `accept` knows the other side. */
export function pinnedTls(
  certificate: MemberTlsOptions['certificate'],
  accept: (socket: TLSSocket) => boolean,
): ChannelCredentials {
  return new MemberCredentials(
    createSecureContext({ ...certificate, minVersion: 'TLSv1.3' }),
    undefined,
    accept,
  )
}

type SecureConnector = ReturnType<ChannelCredentials['_createSecureConnector']>

/**
 * Credentials for connections to one peer. Those of grpc-js can only check a certificate against authorities, and they cannot
 * turn to plain text.
 */
class MemberCredentials extends ChannelCredentials {
  /** @param onPlainText undefined if a peer that speaks only plain text is refused */
  constructor(
    private readonly context: SecureContext,
    private readonly onPlainText: (() => void) | undefined,
    private readonly accept: (socket: TLSSocket) => boolean = () => true,
  ) {
    super()
  }

  _isSecure(): boolean {
    return true
  }

  _equals(other: ChannelCredentials): boolean {
    return other === this
  }

  _createSecureConnector(): SecureConnector {
    return {
      connect: (socket) => this.#connect(socket),
      waitForReady: async () => {},
      getCallCredentials: () => CallCredentials.createEmpty(),
      destroy: () => {},
    }
  }

  async #connect(socket: Socket): Promise<{ socket: Socket; secure: boolean }> {
    const { remoteAddress, remotePort } = socket
    try {
      // No authority signed the certificate.
      const secured = await encrypted(socket, { secureContext: this.context, rejectUnauthorized: false })
      if (!this.accept(secured)) {
        secured.destroy()
        throw new Error('the peer shows another key')
      }
      // Else grpc-js does not show the certificate at the hello.
      secured.authorized = true
      return { socket: secured, secure: true }
    } catch (error) {
      if (this.onPlainText === undefined || !isPlainText(error) || remotePort === undefined) throw error
      this.onPlainText()
      return { socket: await plainSocket(remoteAddress, remotePort), secure: false }
    }
  }
}

/** Whether the other side answered a TLS handshake with something else. Alerts are proper answers. */
function isPlainText(error: unknown): boolean {
  const code = error instanceof Error && 'code' in error ? String(error.code) : ''
  return code.startsWith('ERR_SSL_') && !code.includes('ALERT')
}

function plainSocket(host: string | undefined, port: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, noDelay: true }, () => {
      socket.off('error', reject)
      resolve(socket)
    })
    socket.once('error', reject)
  })
}
