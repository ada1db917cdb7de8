import type { ShownAccount } from '../../src/client/calls/access-answers.js'
import { PASSWORD_LABEL, PASSWORD_LENGTH_MIN } from '../../src/client/password.js'
import { ChangeForm } from '../change-form.js'

/** @param isOffered whether the form is open for somebody without a password or SSO */
export function PasswordPart({
  account: { name, keys, ssoIssuer },
  isOffered = false,
}: {
  readonly account: ShownAccount
  readonly isOffered?: boolean
}) {
  const old = keys.filter(({ token }) => token?.label === PASSWORD_LABEL).map(({ keyId }) => keyId)
  const field = {
    type: 'password',
    required: true,
    minLength: PASSWORD_LENGTH_MIN,
    autocomplete: 'new-password',
  } as const
  return (
    <details class="signs" open={isOffered && old.length === 0 && ssoIssuer === undefined}>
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
