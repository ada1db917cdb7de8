import { ROLES } from '../../src/access/role.js'
import type { ShownAccount, ShownInvitation } from '../../src/client/calls/access-answers.js'
import type { ShownTeam } from '../../src/client/calls/people-calls.js'
import {
  AskedChange,
  ChangeForm,
  Choice,
  DaysField,
  Field,
  FoldedChange,
  NameField,
  ScopeField,
} from '../change-form.js'
import { Command, Day, Link } from '../parts.js'
import { rolesInWords, termsInWords } from '../role-words.js'
import { useSite } from '../site.js'
import { Table } from '../table.js'

export function InvitationsPart({
  invitations,
  teams,
  isAdmin,
}: {
  readonly invitations: readonly ShownInvitation[]
  readonly teams: readonly ShownTeam[]
  readonly isAdmin: boolean
}) {
  if (invitations.length === 0 && !isAdmin) return null
  return (
    <section>
      <h2>Invitations</h2>
      <Table
        columns={['Name', 'Gets', 'Invited by', 'Expires', '']}
        empty="None is pending."
        rows={invitations.map((each) => [
          each.name,
          termsInWords(each),
          each.inviter,
          <Day atMs={each.untilMs} />,
          isAdmin && (
            <AskedChange
              id={`key-${each.keyId}`}
              label="Revoke"
              title={`Revoke the invitation for ${each.name}`}
              change="revokeKey"
              values={{ keyId: each.keyId }}
            >
              Its link stops working.
            </AskedChange>
          ),
        ])}
      />
      {isAdmin && (
        <details class="signs">
          <summary>Invite somebody</summary>
          <ChangeForm change="invite">
            <NameField />
            {teams.length > 0 && (
              <Choice label="Team" name="team" values={['', ...teams.map(({ name }) => name)]} />
            )}
            <Choice label="Role" name="role" values={ROLES} />
            <ScopeField />
            <DaysField value="7" required />
            <button type="submit">Invite</button>
          </ChangeForm>
        </details>
      )}
    </section>
  )
}

/** Shows the link of a new invitation. Only the script knows its secret, and puts it here. */
export function MadeInvitation() {
  const { url } = useSite()
  return (
    <section class="notice" id="made" hidden tabIndex={-1} data-before={`${url}/account#invitation=`}>
      <h2>The link of the invitation</h2>
      <p>Send it to this person alone: whoever has it gets the account. Nobody can show it again.</p>
      <Command>
        <span data-fill="token" />
      </Command>
    </section>
  )
}

export function TeamsPart({
  teams,
  isAdmin,
}: {
  readonly teams: readonly ShownTeam[]
  readonly isAdmin: boolean
}) {
  if (teams.length === 0 && !isAdmin) return null
  return (
    <section>
      <h2>Teams</h2>
      <Table
        columns={['Name', 'Roles', 'Members']}
        empty="There is none. Create one, and its roles hold for all its members."
        rows={teams.map(({ name, roles, members }) => [
          <Link to={`/accounts/${name}`}>{name}</Link>,
          rolesInWords(roles) || <span class="soft">none</span>,
          members.length,
        ])}
      />
      {isAdmin && (
        <FoldedChange title="Create a team" label="Create" change="createTeam">
          <Field label="Name" name="name" required maxLength={64} placeholder="web" />
        </FoldedChange>
      )}
    </section>
  )
}

export function MembersPart({
  of: { name: team, members },
  isAdmin,
}: {
  readonly of: ShownTeam
  readonly isAdmin: boolean
}) {
  return (
    <section>
      <h2>Members</h2>
      <Table
        columns={['Name', '']}
        empty={isAdmin ? 'None yet. Add one, or map an SSO group to this team.' : 'None.'}
        rows={members.map(({ name, group }) => [
          <Link to={`/accounts/${name}`}>{name}</Link>,
          group === undefined ? (
            isAdmin && (
              <Link to={`/accounts/${name}?leave=${team}`} class="refused">
                Remove {name}
              </Link>
            )
          ) : (
            <span class="soft">through the group {group}</span>
          ),
        ])}
      />
      {isAdmin && (
        <FoldedChange title="Add a member" label="Add" change="addTeamMember" values={{ team }}>
          <NameField />
        </FoldedChange>
      )}
    </section>
  )
}

/** The teams of an account, and its SSO. */
export function Memberships({ of: { teams, ssoIssuer, untilMs, ended } }: { readonly of: ShownAccount }) {
  const { nowMs } = useSite()
  return (
    <>
      {teams.length > 0 && (
        <p class="tags">
          Member of
          {teams.map((team) => (
            <Link to={`/accounts/${team}`}>{team}</Link>
          ))}
        </p>
      )}
      {ssoIssuer !== undefined && !ended && (
        <p class="soft">
          Signs in through {ssoIssuer}.
          {untilMs !== undefined && (
            <>
              {untilMs > nowMs
                ? ' Without another sign-in, the account expires on '
                : ' The account expired on '}
              <Day atMs={untilMs} />.
            </>
          )}
        </p>
      )}
    </>
  )
}
