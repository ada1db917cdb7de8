import { formatAccessScope } from '../access/access-scope.js'
import type { FoundIdentity, ListedIssuer } from '../registry/access/sign-in.js'
import type { Sent } from '../wire/message.js'

export function issuerToMessage(listed: ListedIssuer): Sent<'Issuer'> {
  const { issuer, title, audience = '', clientId = '', network, oauthScopes } = listed
  return {
    issuer,
    title,
    audience,
    clientId,
    privateNetwork: network === 'private',
    oauthScopes: [...oauthScopes],
    hasClientSecret: listed.hasClientSecret,
  }
}

export function identityToMessage(identity: FoundIdentity): Sent<'AccountIdentity'> {
  const { account, use, issuer, claims, scope, index, sso } = identity
  return {
    account,
    use,
    issuer,
    claims: { ...claims },
    scope: formatAccessScope(scope),
    index,
    linkedPrefixes: [...(identity.linkedPrefixes ?? [])],
    sso: sso === undefined ? null : { groups: [...sso.groups], first: sso.first === true },
  }
}
