import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import Provider from 'oidc-provider'

/** A real OpenID provider on this machine. A browser without a session is logged in as `person`, without a question. */
export class PeopleIssuer implements AsyncDisposable {
  /** By `sub`. The scope `profile` gives the name, and `groups` the groups. */
  readonly claims = new Map<
    string,
    { readonly preferred_username: string; readonly groups?: readonly string[] }
  >()

  private constructor(
    private readonly server: Server,
    readonly address: string,
    public person: string,
  ) {}

  static async start(
    client: { readonly id: string; readonly secret: string; readonly redirect: string },
    person: string,
    /** `isStrict`: claims are only at UserInfo, and the client must send its secret with Basic. */
    { isStrict = false } = {},
  ): Promise<PeopleIssuer> {
    const server = createServer()
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    const issuer = new PeopleIssuer(server, address, person)
    const provider = new Provider(address, {
      clients: [{ client_id: client.id, client_secret: client.secret, redirect_uris: [client.redirect] }],
      claims: { openid: ['sub'], profile: ['preferred_username'], groups: ['groups'] },
      conformIdTokenClaims: isStrict,
      features: { devInteractions: { enabled: false } },
      interactions: { url: (_, { uid }) => `/interaction/${uid}` },
      findAccount: (_, accountId) => ({
        accountId,
        claims: async () => ({ sub: accountId, ...issuer.claims.get(accountId) }),
      }),
      async loadExistingGrant({ oidc }) {
        const grant = new oidc.provider.Grant({ clientId: client.id, accountId: oidc.session.accountId })
        grant.addOIDCScope('openid profile email groups')
        await grant.save()
        return grant
      },
    })
    const answer = provider.callback()
    server.on('request', (request, response) => {
      if (isStrict && request.url === '/token' && request.headers.authorization === undefined)
        return response
          .writeHead(401, { 'content-type': 'application/json' })
          .end('{"error":"invalid_client"}')
      if (request.url?.startsWith('/interaction/') !== true) return answer(request, response)
      return provider.interactionFinished(request, response, { login: { accountId: issuer.person } })
    })
    return issuer
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.server.closeAllConnections()
    await new Promise((resolve) => this.server.close(resolve))
  }
}

/** Follows redirects and keeps cookies, as a browser does. */
export class Browser {
  readonly #cookies = new Map<string, Map<string, string>>()

  /** Returns the first address that begins so. The browser does not open it. */
  async follow(url: string, until: string): Promise<URL> {
    let next = new URL(url)
    for (let steps = 0; steps < 10; steps++) {
      if (next.href.startsWith(until)) return next
      const jar = this.#cookies.get(next.host) ?? new Map<string, string>()
      this.#cookies.set(next.host, jar)
      const cookie = [...jar].map(([name, value]) => `${name}=${value}`).join('; ')
      const answer = await fetch(next, { redirect: 'manual', headers: { cookie } })
      for (const line of answer.headers.getSetCookie()) {
        const [pair = ''] = line.split(';')
        jar.set(pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1))
      }
      const text = await answer.text()
      const refresh = /"refresh" content="0; url=([^"]+)/.exec(text)?.[1]?.replaceAll('&#38;', '&')
      const location = answer.headers.get('location') ?? refresh
      if (location === undefined) throw new Error(`${next.href} answered ${answer.status}: ${text}`)
      next = new URL(location, next)
    }
    throw new Error(`too many redirects, the last one to ${next.href}`)
  }
}
