import { displayScope } from '../../src/access/display-name.js'
import type { ShownAccount } from '../../src/client/calls/access-answers.js'
import type { DeletionPreview, ShownTeam } from '../../src/client/calls/people-calls.js'
import { type RemainingAccess, remainingAccessOf } from '../../src/client/remaining-access.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { notFound } from '../../src/gateway/gateway-error.js'
import { quoted } from '../../src/model/quoted.js'
import { ChangeForm } from '../change-form.js'
import { readAccount } from '../pages/account.js'
import { placeInWords } from '../pages/account-parts.js'
import { Day, Link } from '../parts.js'
import { type Signed, SignedPart } from '../signed-part.js'

/** @throws if there is no such team */
export async function readTeam(caller: GatewayCaller, name: string): Promise<ShownTeam> {
  const { team } = await readAccount(caller, name)
  if (team === undefined) throw notFound(`${quoted(name)} is not a team`, 'check the name')
  return team
}

/** Shows what an account keeps without a team, and offers to remove it from the team. */
export function TeamRemovalPart({
  account,
  team: { name: team, members },
  preview,
  nowMs,
}: {
  readonly account: ShownAccount
  readonly team: ShownTeam
  readonly preview: Signed<DeletionPreview>
  readonly nowMs: number
}) {
  const { name } = account
  const isMember = members.some((each) => each.name === name && each.group === undefined)
  const teamRoles = account.teamRoles.filter((role) => !isMember || role.team !== team)
  return (
    <section>
      <h2>{isMember ? `Remove ${name} from ${team}?` : `${name} is not a direct member of ${team}`}</h2>
      {isMember && (
        <p class="intro">
          {name} loses the roles of the team, and so do their tokens, unless an SSO group also makes them a
          member.
        </p>
      )}
      <SignedPart
        call="PreviewDeletion"
        arguments={{ name }}
        found={preview}
        who="admins"
        command={`team remove ${team} ${name}`}
      >
        {(found) => <Remaining name={name} {...remainingAccessOf({ ...account, teamRoles }, found, nowMs)} />}
      </SignedPart>
      {/* Nodes of a released version refuse the preview, and can remove. */}
      {isMember && preview !== undefined && (
        <ChangeForm change="removeTeamMember" values={{ team, name }}>
          <button type="submit" class="danger">
            Remove {name}
          </button>
        </ChangeForm>
      )}
      <p>
        <Link to={`/accounts/${team}`}>Back to {team}</Link>
      </p>
    </section>
  )
}

function Remaining({
  name,
  roles,
  ownedByKey,
  serviceTokens,
  backup,
}: RemainingAccess & { readonly name: string }) {
  if (roles.length + ownedByKey.length + serviceTokens.length === 0 && !backup)
    return <p>{name} keeps no role.</p>
  return (
    <>
      <p>{name} keeps these:</p>
      <ul>
        {roles.map(({ role, scope, team }) => (
          <li>
            {role} in {placeInWords(scope)}
            {team !== undefined && `, through the team ${team}`}
          </li>
        ))}
        {ownedByKey.map(({ scope, keyId }) => (
          <li>
            owner of {displayScope(scope)} by the key <code>{keyId}</code>
          </li>
        ))}
        {serviceTokens.map(({ account, untilMs }) => (
          <li>
            a token that they made for {account}, until <Day atMs={untilMs} />
          </li>
        ))}
        {backup && <li>the right to take backups</li>}
      </ul>
    </>
  )
}
