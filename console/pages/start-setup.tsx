import type { WhoAmI } from '../../src/client/calls/access-answers.js'
import { formatSetupLines } from '../../src/client/file-formats.js'
import { ChangeForm, Choice, DaysField, Field } from '../change-form.js'
import { imageSetupLines } from '../images/setup-lines.js'
import { Link } from '../parts.js'
import { TOKEN, tokenLines } from '../setup-lines.js'
import { useSite } from '../site.js'
import { ToolTabs } from '../tool-tabs.js'

/** The commands that point a tool at this registry. A script puts a new token into them. */
export function StartSetup({ me, scopes }: { readonly me: WhoAmI; readonly scopes: readonly string[] }) {
  const { url, rights } = useSite()
  const { account, claimed } = me
  const withToken = (line: string) =>
    line
      .split(TOKEN)
      .flatMap((part, at) => (at === 0 ? [part] : [<span data-fill="token">TOKEN</span>, part]))
  const { 'ggen-market': own = [], ...others } = tokenLines(url, scopes, account !== undefined)
  const withFiles = formatSetupLines(url, account === undefined ? undefined : TOKEN)
  const images = imageSetupLines(url, account === undefined ? undefined : TOKEN)
  const lines = Object.entries({ ...others, ...withFiles, ...images, 'ggen-market': own })
  return (
    <section class="setup">
      <h2>Set up your tool</h2>
      {account !== undefined && (
        <div id="live">
          <details class="makes-tokens">
            <summary>Create a token for these lines</summary>
            <ChangeForm change="createToken" values={{ name: account }}>
              <Field label="Label" name="label" value="laptop" maxLength={100} required class="short" />
              <Choice
                label="Role"
                name="role"
                values={rights.grants ? ['publisher', 'reader'] : ['reader', 'publisher']}
              />
              <DaysField value="90" required />
              <button type="submit">Create</button>
            </ChangeForm>
          </details>
        </div>
      )}
      <div id="made" tabIndex={-1}>
        <ToolTabs lines={Object.fromEntries(lines.map(([tool, all]) => [tool, all.map(withToken)]))} />
        <p class="soft">
          Run these in the folder of your project. {account !== undefined && 'A token is shown only once. '}
          {account === undefined && claimed && (
            <>
              <Link to="/account?next=/">Sign in</Link> to get a token.{' '}
            </>
          )}
          <Link to="/manual/developers">More in the manual</Link>
        </p>
      </div>
    </section>
  )
}

/** What to do first in an empty registry. */
export function FirstSteps({ me: { claimed, account } }: { readonly me: WhoAmI }) {
  const { rights } = useSite()
  return (
    <section class="notice">
      <h2>Nothing has been published yet</h2>
      <ol class="first-steps">
        {!claimed && (
          <li>
            <Link to="/account">Make yourself the first admin</Link>. Until then, anybody can publish.
          </li>
        )}
        {claimed && account === undefined && (
          <li>
            <Link to="/account?next=/">Sign in</Link>.
          </li>
        )}
        <li>
          Set up your tool. Then run <code>npm publish</code>,{' '}
          <code>cargo publish --registry ggen-market</code>, <code>twine upload dist/*</code> or{' '}
          <code>ggen-market publish</code> in the folder of a package.
        </li>
        {rights.isAdmin && (
          <>
            <li>
              <Link to="/accounts">Invite your team</Link>.
            </li>
            <li>
              <Link to="/admin/upstreams">Add an upstream</Link>, so that public packages come through this
              registry too.
            </li>
            <li>
              See <Link to="/admin">what is not safe yet</Link>.
            </li>
          </>
        )}
      </ol>
      <p>
        Packages in another registry? <Link to="/manual/moving">Move them here</Link>.
      </p>
    </section>
  )
}
