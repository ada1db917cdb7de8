import { WHOLE_REGISTRY } from '../../access/access-scope.js'
import { displayScope } from '../../access/display-name.js'
import { identityText } from '../../access/trusted-identity.js'
import type { ShownIdentity } from '../../client/calls/access-answers.js'

/** Such as `1234  builds with repository_id=74 from https://gitlab.com in @acme`. */
export function identityLine({ index, use, issuer, claims, scope }: ShownIdentity): string {
  const where = use === 'build' ? ` in ${displayScope(scope)}` : ''
  return `${index}  ${identityText({ use, issuer, claims, scope: WHOLE_REGISTRY })}${where}`
}
