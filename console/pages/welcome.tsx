import { Layout } from '../layout.js'
import { rolesInWords } from '../role-words.js'
import { useSite } from '../site.js'
import { type AccountData, AccountsNav } from './account.js'
import { PasswordPart } from './password-part.js'
import type { SetupData } from './setup.js'
import { SetupPart } from './setup.js'

/** What somebody needs after the first sign-in: a password, and the commands for their tool. It shows no key. */
export function WelcomePage({ me, account, setup }: AccountData & { readonly setup: SetupData }) {
  const { nowMs } = useSite()
  const roles = me.roles.filter(({ untilMs }) => untilMs === undefined || untilMs > nowMs)
  return (
    <Layout title="Welcome" place="account" signsFor={me.clusterId}>
      <header class="heading">
        <h1>Welcome, {account.name}</h1>
        <p class="soft">Your roles: {rolesInWords(roles) || 'none'}</p>
        <AccountsNav current={undefined} />
      </header>
      <div class="steps">
        <div id="live" class="signs">
          <PasswordPart account={account} isOffered />
        </div>
        <h2>Set up your tools</h2>
        <SetupPart {...setup} />
      </div>
    </Layout>
  )
}
