import { readIssuerAddress } from '../../access/issuer.js'
import { JsonFields } from '../../access/json-fields.js'
import { MarketplaceError } from '../../model/error.js'
import { IssuerClients, type OauthClient, type SignInCode } from '../../oidc/issuer-client.js'
import { describeRefusal, isOauthRefusal, isUnknownClient } from '../../oidc/issuer-failure.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { openView } from '../read-view.js'
import { IssuerKeys } from './issuer-keys.js'
import type { IssuedTokens } from './sign-in.js'

/** The requests that need the secret of an OAuth client. The secret goes only to its issuer. */
export class IssuerCalls {
  readonly #clients: IssuerClients

  constructor(private readonly context: Pick<RegistryContext, 'state' | 'clock' | 'outbound'>) {
    this.#clients = new IssuerClients(context)
  }

  /** Exchanges the code of a sign-in for tokens. @throws NOT_ALLOWED */
  async redeem(issuer: string, code: SignInCode, options: CallOptions): Promise<IssuedTokens> {
    const oauthClient = await this.#oauthClient(issuer, options)
    if (oauthClient?.secret === undefined)
      throw new MarketplaceError({
        reason: 'NOT_ALLOWED',
        field: 'issuer',
        message: 'the nodes have no client secret for this issuer',
        help: 'sign in again',
      })
    return this.#clients.redeem(oauthClient, code).catch((error: unknown) => {
      // No cause: the errors of the library can have the answer of the issuer.
      throw new MarketplaceError({
        reason: 'NOT_ALLOWED',
        message: describeRefusal(error, oauthClient.secret),
        help: 'sign in again',
      })
    })
  }

  /**
   * Returns what keeps people from signing in through an issuer. It need not be listed.
   * @throws INVALID_ARGUMENT if it calls itself by another address; NOT_ALLOWED if the registry has no admin
   */
  async try(address: string, privateNetwork: boolean, options: CallOptions): Promise<string[]> {
    const issuer = readIssuerAddress(new JsonFields({ issuer: address }, 'request'))
    const oauthClient = await this.#oauthClient(issuer, options)
    // Everybody may call a registry without an admin, and could reach the machines behind it.
    if (this.context.state.applied.access === undefined) throw notClaimed()
    const network = privateNetwork ? 'private' : undefined
    try {
      const { keys } = await new IssuerKeys(this.context).try({ issuer, network })
      if (keys.length === 0) return ['the issuer publishes no key: select a signing key for the client there']
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      const { message, help, details } = error
      if (error.reason === 'NOT_ALLOWED')
        return [`${message}: if you trust that network, add --private-network`]
      if (details.issuer === undefined) return [`${message}: ${help}`]
      throw new MarketplaceError({ reason: 'INVALID_ARGUMENT', field: 'issuer', message, help, details })
    }
    return oauthClient === undefined ? [] : this.#tryClient(oauthClient)
  }

  async #tryClient(oauthClient: OauthClient): Promise<string[]> {
    const { clientId, secret } = oauthClient
    const refusal = await this.#clients.offerUnknownCode(oauthClient).catch((error: unknown) => error)
    if (!isUnknownClient(refusal)) {
      const isFine = refusal === undefined || isOauthRefusal(refusal)
      return isFine
        ? []
        : [`${describeRefusal(refusal, secret)}. Check that the nodes reach its token endpoint`]
    }
    const help =
      secret === undefined
        ? `If the client ${clientId} has a secret, and the gateways do not, add it with --client-secret-file`
        : `Check the client id ${clientId}, and set its secret again`
    return [`${describeRefusal(refusal, secret)}. ${help}`]
  }

  async #oauthClient(address: string, options: CallOptions): Promise<OauthClient | undefined> {
    await using view = await openView(this.context, {}, options)
    const listed = view.accessFacts().book.settings?.issuers?.find(({ issuer }) => issuer === address)
    if (listed?.clientId === undefined) return undefined
    return {
      issuer: listed.issuer,
      clientId: listed.clientId,
      secret: view.access.clientSecret(listed.issuer),
      privateNetwork: listed.network === 'private',
    }
  }
}

function notClaimed(): MarketplaceError {
  return new MarketplaceError({
    reason: 'NOT_ALLOWED',
    message: 'this needs an admin, and the registry has none yet',
    help: 'make yourself the first one, on the machine of a node: ggen-market access claim YOUR-NAME --data FOLDER-OF-THE-NODE',
  })
}
