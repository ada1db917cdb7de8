import type { ShownAccount, WhoAmI } from '../../src/client/calls/access-answers.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { AskedChange } from '../change-form.js'
import { Layout } from '../layout.js'
import { Link } from '../parts.js'
import { rightsOf } from '../rights.js'
import { useSite } from '../site.js'
import { KeysPart, MadeToken, RolesPart, TokensPart } from './account-parts.js'
import { BrowserKeyPart } from './sign-in.js'

/** What the reader is to the registry, and an account. */
export interface AccountData {
  readonly me: WhoAmI
  readonly account: ShownAccount
}

/** @throws ACCOUNT_UNKNOWN, CALLER_UNKNOWN */
export async function readAccount({ client }: GatewayCaller, name: string): Promise<AccountData> {
  const [me, account] = await Promise.all([client.access.whoAmI(), client.access.account(name)])
  return { me, account }
}

/** The account of the reader. */
export function OwnAccountPage({ me, account }: AccountData) {
  const { nowMs } = useSite()
  const part = { account, rights: rightsOf(account.roles, nowMs), isOwn: true }
  return (
    <Layout title={account.name} place="account" signsFor={me.clusterId}>
      <header class="heading">
        <div class="title">
          <h1>{account.name}</h1>
          <SignOut />
        </div>
        <AccountsNav isAdmin={part.rights.isAdmin} current="account" />
      </header>
      <MadeToken />
      <div id="live">
        <div class="wide">
          <RolesPart {...part} />
          <KeysPart {...part} />
          <TokensPart {...part} />
        </div>
      </div>
      <div class="wide if-not-signs">
        <BrowserKeyPart isSignedIn />
      </div>
    </Layout>
  )
}

/** The key of a browser outlives a session, so its user decides whether it stays. */
function SignOut() {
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
          it.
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

/** The account of somebody else. */
export function AccountPage({ me, account }: AccountData) {
  const { nowMs } = useSite()
  const { name, kind, ended } = account
  const part = { account, rights: rightsOf(me.roles, nowMs), isOwn: false }
  return (
    <Layout title={name} place="account" signsFor={me.clusterId}>
      <header class="heading">
        <h1>{name}</h1>
        {kind === 'team' && <p class="soft">A team</p>}
        {ended && <p class="notice">This account is deleted. Its name is never used again.</p>}
        <AccountsNav isAdmin={part.rights.isAdmin} />
      </header>
      <div id="live">
        <div class="wide">
          <RolesPart {...part} />
          <KeysPart {...part} />
          <TokensPart {...part} />
          {part.rights.isAdmin && (
            <section class="signs">
              <h2>More</h2>
              <p class="actions">
                <Link to={`/writes?account=${name}`}>Audit log of {name}</Link>
                {!ended && (
                  <AskedChange
                    id="end"
                    label="Delete the account"
                    title={`Delete the account ${name}`}
                    change="endAccount"
                    values={{ name }}
                  >
                    All its keys, tokens and roles are revoked, and the name is never used again. Packages
                    that {name} published stay.
                  </AskedChange>
                )}
              </p>
            </section>
          )}
        </div>
      </div>
    </Layout>
  )
}

/** The way to the pages about all accounts. */
export function AccountsNav({
  isAdmin,
  current,
}: {
  readonly isAdmin: boolean
  readonly current?: 'account' | 'accounts' | 'webhooks' | 'writes'
}) {
  return (
    <nav class="parts" aria-label="Accounts">
      <Link to="/account" current={current === 'account'}>
        Your account
      </Link>
      <Link to="/accounts" current={current === 'accounts'}>
        All accounts
      </Link>
      <Link to="/webhooks" current={current === 'webhooks'}>
        Webhooks
      </Link>
      {isAdmin && (
        <Link to="/writes" current={current === 'writes'}>
          Audit log
        </Link>
      )}
    </nav>
  )
}
