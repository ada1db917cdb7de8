import type { FastifyRequest } from 'fastify'

export type AskedName = Pick<FastifyRequest, 'host' | 'protocol'> & Partial<Pick<FastifyRequest, 'raw'>>

/** The addresses that a gateway answers for, each without a slash at the end. A request only selects one of them, so it cannot plant a link. */
export class PublicUrls {
  readonly hostnames: readonly string[]
  readonly #all: readonly { readonly text: string; readonly url: URL }[]

  constructor(
    readonly main: string,
    aliases: readonly string[] = [],
  ) {
    this.#all = [main, ...aliases].map((text) => ({ text, url: new URL(text) }))
    this.hostnames = this.#all.map(({ url }) => url.hostname)
  }

  /** Returns the address that a request has asked for, else the main one. Proxies may drop the port and the scheme, so the name is enough. */
  of(request: AskedName | undefined): string {
    if (request === undefined || this.#all.length === 1) return this.main
    const origin = `${request.protocol}://${request.host}`
    if (!URL.canParse(origin)) return this.main
    const asked = new URL(origin)
    const same = (part: 'origin' | 'host' | 'hostname') =>
      this.#all.find(({ url }) => url[part] === asked[part])
    return (same('origin') ?? same('host') ?? same('hostname'))?.text ?? this.main
  }
}
