import { EVERYBODY } from '../../access/people/sso-rule.js'
import { countMappedPeople, type ShownSsoRule, type ShownTeam } from '../../client/calls/people-calls.js'

export function ruleLines(rule: ShownSsoRule, teams: readonly ShownTeam[]): string[] {
  const { issuer, allow, groupsClaim, oauthScopes, expiresDays, admins } = rule
  const mappingLine = (mapping: ShownSsoRule['teams'][number]) => {
    const count = countMappedPeople(teams, mapping)
    const people = count === 0 ? 'matches nobody so far' : `${count} ${count === 1 ? 'person' : 'people'}`
    return `    ${mapping.group} gives the team ${mapping.team} (${people})`
  }
  return [
    issuer,
    `  allows   ${allow.includes(EVERYBODY) ? 'everybody whom it signs in' : allow.join(' or ')}`,
    `  expires  ${expiresDays} days after the last sign-in`,
    `  groups   from the claim ${groupsClaim}; they can${admins ? '' : 'not'} make admins`,
    ...rule.teams.map(mappingLine),
    ...(oauthScopes.length === 0 ? [] : [`  scopes   ${oauthScopes.join(' ')}`]),
  ]
}
