import { formatAccessScope } from '../access/access-scope.js'
import type { Issuer } from '../access/issuer.js'
import type { FoundIdentity } from '../registry/access/sign-in.js'
import type { Sent } from '../wire/message.js'

export function issuerToMessage({ issuer, title, audience, clientId, network }: Issuer): Sent<'Issuer'> {
  const [forBuilds, forPeople] = [audience ?? '', clientId ?? '']
  return { issuer, title, audience: forBuilds, clientId: forPeople, privateNetwork: network === 'private' }
}

export function identityToMessage(identity: FoundIdentity): Sent<'AccountIdentity'> {
  const { account, use, issuer, claims, scope, index } = identity
  return { account, use, issuer, claims: { ...claims }, scope: formatAccessScope(scope), index }
}
