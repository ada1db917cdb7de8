import type { Relay } from '../node/login-relay.js'
import { IssuerCalls } from '../registry/access/issuer-calls.js'
import type { SignIns } from '../registry/access/sign-in.js'
import { SsoTests } from '../registry/access/sso-tests.js'
import type { RegistryContext } from '../registry/context.js'
import type { TrustServiceHandlers } from '../rpc/gen/ggen/marketplace/v1/TrustService.js'
import { type ApiContext, unary } from './call.js'

/** The methods of TrustService that use the client secret, and that try SSO. */
export function ssoMethods(
  registry: RegistryContext,
  api: ApiContext,
  parts: { readonly signIns: SignIns; readonly relay: Relay },
): Pick<TrustServiceHandlers, 'RedeemSignInCode' | 'TryIssuer' | 'FinishSsoTest' | 'FindSsoTest'> {
  const issuers = new IssuerCalls(registry)
  const tests = new SsoTests(registry, parts.signIns, parts.relay)
  return {
    RedeemSignInCode: unary(api, 'RedeemSignInCode', (request, options) =>
      issuers.redeem(request.issuer, request, options),
    ),
    TryIssuer: unary(api, 'TryIssuer', async ({ issuer, privateNetwork }, options) => ({
      problems: await issuers.try(issuer, privateNetwork, options),
    })),
    FinishSsoTest: unary(api, 'FinishSsoTest', async (request, options) => {
      await tests.finish(request, options)
      return {}
    }),
    FindSsoTest: unary(api, 'FindSsoTest', async ({ nonce }, options) => {
      const found = await tests.find(nonce, options)
      return {
        finished: found !== undefined,
        claims: found === undefined ? '' : JSON.stringify(found.claims),
        account: found?.account ?? '',
        refusal: found?.refusal ?? '',
        teams: [...(found?.teams ?? [])],
        unmappedGroups: [...(found?.unmappedGroups ?? [])],
        absentGroups: [...(found?.absentGroups ?? [])],
      }
    }),
  }
}
