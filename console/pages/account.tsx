import type { ComponentChildren } from 'preact'
import type { NamespaceLink } from '../../src/access/people/namespace-links.js'
import type { ShownAccount, WhoAmI } from '../../src/client/calls/access-answers.js'
import type { ShownTeam } from '../../src/client/calls/people-calls.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { AdminFrame } from '../admin/admin-frame.js'
import { AskedChange } from '../change-form.js'
import { Layout } from '../layout.js'
import { Link } from '../parts.js'
import { rightsOf } from '../rights.js'
import { useSite } from '../site.js'
import { KeysPart, MadeToken, RolesPart, TokensPart } from './account-parts.js'
import { PasswordPart } from './password-part.js'
import { MadeInvitation, Memberships, MembersPart } from './people-parts.js'
import { BrowserKeyPart } from './sign-in.js'

/** What the reader is to the registry, and an account. */
export interface AccountData {
  readonly me: WhoAmI
  readonly account: ShownAccount
  /** Set if the account is a team with members. */
  readonly team?: ShownTeam | undefined
  readonly links: readonly NamespaceLink[]
}

/** @throws ACCOUNT_UNKNOWN, CALLER_UNKNOWN */
export async function readAccount({ client }: GatewayCaller, name: string): Promise<AccountData> {
  const [me, account] = await Promise.all([client.access.whoAmI(), client.access.account(name)])
  const [team] = account.hasMembers && !account.ended ? await client.people.teams(name) : []
  const { links } = await client.people.links()
  return { me, account, team, links }
}

/** The account of the reader. */
export function OwnAccountPage({ me, account, links }: AccountData) {
  const { nowMs } = useSite()
  const part = {
    account,
    rights: rightsOf([...account.roles, ...account.teamRoles], nowMs, links),
    isOwn: true,
  }
  return (
    <Layout title={account.name} place="account" signsFor={me.clusterId}>
      <header class="heading">
        <div class="title">
          <h1>{account.name}</h1>
          <SignOut isOnlyKey={account.keys.filter(({ token }) => token === undefined).length === 1} />
        </div>
        <Memberships of={account} />
        <AccountsNav current="account" />
      </header>
      <MadeToken />
      <div id="live">
        <div class="wide">
          <RolesPart {...part} />
          <KeysPart {...part} />
          <TokensPart {...part} mode={me.mode} />
          <section class="signs">
            <h2>Password</h2>
            <PasswordPart account={account} />
          </section>
        </div>
      </div>
      <details class="wide if-not-signs">
        <summary>Change more in this browser</summary>
        <div class="steps">
          <p>
            A password only reads and makes tokens, and a token only reads. For more,{' '}
            <Link to="/account?again">sign in in another way</Link>.
          </p>
          <p class="refusal" role="alert" data-fill="refusal" />
          <BrowserKeyPart />
        </div>
      </details>
    </Layout>
  )
}

/** The key of a browser outlives a session, so its user decides whether it stays. */
function SignOut({ isOnlyKey }: { readonly isOnlyKey: boolean }) {
  const { path } = useSite()
  return (
    <form method="post" action={path('/account/sign-out')}>
      <button type="submit" class="if-not-signs">
        Sign out
      </button>
      <button type="button" class="signs" popovertarget="sign-out">
        Sign out
      </button>
      <dialog id="sign-out" popover aria-labelledby="sign-out-title" class="asked">
        <h2 id="sign-out-title">Sign out</h2>
        <p>
          If the key stays in this browser, one click signs you in again. If others use this machine, remove
          it.{isOnlyKey && ' It is your only key, so you would need SSO or a new invitation to get another.'}
        </p>
        <p class="actions">
          <button type="submit">Keep the key</button>
          <button type="submit" data-forget>
            Remove the key
          </button>
          <button type="button" class="link" popovertarget="sign-out" popovertargetaction="hide">
            Cancel
          </button>
        </p>
        <p class="refusal" role="alert" />
      </dialog>
    </form>
  )
}

/** Holds the list of accounts, or the account of somebody else. Admins get it among their pages. */
export function PeopleFrame({
  me,
  name,
  children,
}: {
  readonly me: WhoAmI
  readonly name?: string
  readonly children: ComponentChildren
}) {
  const { nowMs } = useSite()
  if (rightsOf(me.roles, nowMs).isAdmin)
    return (
      <AdminFrame me={me} page="/accounts" title={name ?? 'People'} above={<MadeInvitation />}>
        {children}
      </AdminFrame>
    )
  const title = name ?? 'All accounts'
  return (
    <Layout title={title} place="account" signsFor={me.clusterId}>
      <header class="heading">
        <h1>{title}</h1>
        <AccountsNav current={name === undefined ? 'accounts' : undefined} />
      </header>
      <div id="live">
        <div class="wide">{children}</div>
      </div>
    </Layout>
  )
}

/** The account of somebody else. */
export function AccountPage({ me, account, team, links }: AccountData) {
  const { nowMs } = useSite()
  const { name, kind, ended, hasMembers } = account
  const part = { account, rights: rightsOf(me.roles, nowMs, links), isOwn: false }
  return (
    <PeopleFrame me={me} name={name}>
      <section>
        <p class="soft">
          {kind === 'team' ? 'A team' : kind === 'service' ? 'A service account' : 'A person'}
        </p>
        <Memberships of={account} />
        {ended && <p class="notice">This account is deleted. Its name is never used again.</p>}
      </section>
      <RolesPart {...part} />
      {team !== undefined && <MembersPart of={team} isAdmin={part.rights.isAdmin} />}
      {!hasMembers && <KeysPart {...part} />}
      {!hasMembers && <TokensPart {...part} mode={me.mode} />}
      {part.rights.isAdmin && (
        <section class="signs">
          <h2>More</h2>
          <div class="actions">
            <Link to={`/writes?account=${name}`}>Audit log of {name}</Link>
            {!ended && kind === 'person' && (
              <AskedChange
                id="invite"
                label="Invite again"
                title={`Invite ${name} again`}
                change="invite"
                values={{ name, existing: '', role: 'reader', days: '7' }}
              >
                This is for somebody who has lost all devices. Whoever opens the link can act as {name}.
              </AskedChange>
            )}
            {!ended && (
              <Link to={`/accounts/${name}?delete`} class="refused">
                Delete the {hasMembers ? 'team' : 'account'}
              </Link>
            )}
          </div>
        </section>
      )}
    </PeopleFrame>
  )
}

/** The way to the pages about all accounts. */
export function AccountsNav({
  current,
}: {
  readonly current: 'account' | 'accounts' | 'webhooks' | undefined
}) {
  const { rights } = useSite()
  return (
    <nav class="parts" aria-label="Accounts">
      <Link to="/account" current={current === 'account'}>
        Your account
      </Link>
      <Link to="/accounts" current={current === 'accounts'}>
        All accounts
      </Link>
      {rights.grants && (
        <Link to="/webhooks" current={current === 'webhooks'}>
          Webhooks
        </Link>
      )}
    </nav>
  )
}
