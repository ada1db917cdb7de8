import { randomBytes } from 'node:crypto'
import { packTarGz } from '../../src/archive/tar-writer.js'
import type { CallTimes } from '../../src/client/transport/rpc-client.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { Gateway, type GatewayOptions } from '../../src/gateway/gateway.js'
import { GATEWAY_LIMITS } from '../../src/gateway/gateway-limits.js'
import type { Logger } from '../../src/runtime/logger.js'
import { nodeClock } from '../../src/runtime/node-clock.js'
import { formatToken } from '../../src/trust/token-text.js'
import { collect } from './package-fixture.js'

/** Everything that gateways of a test logged, one JSON object a line. */
export class LogLines implements Logger {
  readonly lines: string[] = []
  readonly debug = this.#keep
  readonly info = this.#keep
  readonly warn = this.#keep
  readonly error = this.#keep

  child(): Logger {
    return this
  }

  get #keep() {
    return (fields: Record<string, unknown>, message: string) => {
      const { error } = fields
      const text = error instanceof Error ? `${error.stack} ${JSON.stringify(error)}` : ''
      this.lines.push(`${JSON.stringify({ ...fields, message })} ${text}`)
    }
  }
}

/**
 * A gateway in front of some nodes, on a free port.
 * @param options.authority of the certificates of the nodes, if connections to them are encrypted
 */
export function startGateway(
  endpoints: readonly string[],
  logger: Logger,
  times: Partial<CallTimes> = {},
  { authority, ...more }: { readonly authority?: Uint8Array } & Partial<GatewayOptions> = {},
): Promise<Gateway> {
  return Gateway.start({
    listen: '127.0.0.1:0',
    connect: (signer) => {
      const builder = new MarketplaceBuilder().withCluster(endpoints).withTimes(times)
      if (authority !== undefined) builder.withTls(authority)
      return (signer === undefined ? builder : builder.withIdentity(signer)).build()
    },
    clock: nodeClock,
    logger,
    ...more,
  })
}

export function newToken(): string {
  return formatToken(randomBytes(32))
}

/** What npm sends to publish a package. */
export async function publishBody(
  name: string,
  version: string,
  {
    manifest = {},
    tag = 'latest',
  }: { readonly manifest?: Readonly<Record<string, unknown>>; readonly tag?: string } = {},
): Promise<{ readonly body: object; readonly archive: Uint8Array }> {
  const inside = new TextEncoder().encode(JSON.stringify({ name, version, license: 'MIT', ...manifest }))
  const file = {
    path: 'package/package.json',
    sizeBytes: inside.length,
    executable: false,
    async *read() {
      yield inside
    },
  }
  const archive = await collect(packTarGz([file]))
  const data = Buffer.from(archive).toString('base64')
  const body = {
    _id: name,
    name,
    'dist-tags': { [tag]: version },
    versions: { [version]: { name, version } },
    _attachments: { [`${name}-${version}.tgz`]: { data, length: archive.length } },
  }
  return { body, archive }
}

/** An archive with these files that is too large for a gateway to hold. */
export async function largeArchive(folder: string, texts: Readonly<Record<string, string>>): Promise<Buffer> {
  const all = { ...texts, 'z.bin': randomBytes(GATEWAY_LIMITS.heldArchiveBytesMax + 500_000) }
  const files = Object.entries(all).map(([path, content]) => ({
    path: `${folder}/${path}`,
    sizeBytes: Buffer.byteLength(content),
    executable: false,
    async *read() {
      yield Buffer.from(content)
    },
  }))
  return Buffer.from(await collect(packTarGz(files)))
}
