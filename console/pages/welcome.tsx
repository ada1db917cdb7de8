import { PASSWORD_LABEL, PASSWORD_LENGTH_MIN } from '../../src/client/password.js'
import { ChangeForm } from '../change-form.js'
import { Layout } from '../layout.js'
import { rolesInWords } from '../role-words.js'
import { setupLines } from '../setup-lines.js'
import { useSite } from '../site.js'
import { ToolTabs } from '../tool-tabs.js'
import { type AccountData, AccountsNav } from './account.js'

/** What somebody needs after the first sign-in: a password, and the commands for their tool. It shows no key. */
export function WelcomePage({ me, account }: AccountData) {
  const { url, nowMs } = useSite()
  const roles = me.roles.filter(({ untilMs }) => untilMs === undefined || untilMs > nowMs)
  return (
    <Layout title="Setup" place="account" signsFor={me.clusterId}>
      <header class="heading">
        <h1>Welcome, {account.name}</h1>
        <p class="soft">Your roles: {rolesInWords(roles) || 'none'}</p>
        <AccountsNav current="welcome" />
      </header>
      <div class="steps">
        <div id="live" class="signs">
          <PasswordPart account={account} />
        </div>
        <section>
          <h2>Set up your tool</h2>
          <p>
            Run these in the folder of your package, one at a time. The login opens a page, on which you
            confirm it.
          </p>
          <ToolTabs lines={setupLines(url, roles)} />
        </section>
      </div>
    </Layout>
  )
}

function PasswordPart({ account: { name, keys, ssoIssuer } }: Pick<AccountData, 'account'>) {
  const old = keys.filter(({ token }) => token?.label === PASSWORD_LABEL).map(({ keyId }) => keyId)
  const field = {
    type: 'password',
    required: true,
    minLength: PASSWORD_LENGTH_MIN,
    autocomplete: 'new-password',
  } as const
  return (
    <details open={old.length === 0 && ssoIssuer === undefined}>
      <summary>{old.length === 0 ? 'Set a password (optional)' : 'You have a password. Change it'}</summary>
      <p>
        With it, you can sign in from another browser, read, and make tokens. Use at least{' '}
        {PASSWORD_LENGTH_MIN} characters.
      </p>
      <ChangeForm change="setPassword" values={{ replaces: old.join(' ') }}>
        <input name="name" value={name} autocomplete="username" hidden />
        <label>
          New password
          <input name="password" {...field} />
        </label>
        <label>
          The same again
          <input name="repeated" {...field} />
        </label>
        <button type="submit">Set the password</button>
      </ChangeForm>
    </details>
  )
}
