import type { WhoAmI } from '../../src/client/calls/access-answers.js'
import type { ShownDelivery, ShownWebhook } from '../../src/client/calls/webhook-calls.js'
import type { MarketplaceError } from '../../src/model/error.js'
import { AskedChange } from '../change-form.js'
import { Layout } from '../layout.js'
import { Age, Link, Prose } from '../parts.js'
import { AccountsNav } from './account.js'

/** The webhooks of all scopes that the reader owns. Only the key of the browser proves that, so a script gets the page again with a proof. */
export function WebhooksPage({
  me,
  found,
}: {
  readonly me: WhoAmI
  /** Absent: nobody proved to have a key yet. */
  readonly found: readonly ShownWebhook[] | MarketplaceError | undefined
}) {
  const isAdmin = me.roles.some(({ role }) => role === 'admin')
  return (
    <Layout title="Webhooks" place="account" signsFor={me.clusterId}>
      <header class="heading">
        <h1>Webhooks</h1>
        <AccountsNav isAdmin={isAdmin} current="webhooks" />
      </header>
      <div id="live" data-signed-call="identify">
        <div class="wide">
          {found === undefined && <p class="soft signs">Asking the registry…</p>}
          {found === undefined ? (
            <p class="soft if-not-signs">
              Only the owners of a package see its webhooks, and only with a key of this browser.{' '}
              <Link to="/account">Your account</Link> shows how to add one. Or run{' '}
              <code>ggen-market webhook list</code>.
            </p>
          ) : 'reason' in found ? (
            <p class="refusal" role="alert">
              <Prose>{found.message}</Prose> <Prose>{found.help}</Prose>
            </p>
          ) : found.length === 0 ? (
            <p>
              There are none in your packages. Add one:{' '}
              <code>ggen-market webhook add NAME URL --scope acme/</code>
            </p>
          ) : (
            found.map((webhook) => <WebhookPart webhook={webhook} />)
          )}
        </div>
      </div>
    </Layout>
  )
}

function WebhookPart({ webhook }: { readonly webhook: ShownWebhook }) {
  const { name, scope, url, events, waiting, suspended, deliveries } = webhook
  return (
    <section>
      <h2>{name}</h2>
      <p>
        Tells <code>{url}</code> of {events.length === 0 ? 'everything' : events.join(', ')} in{' '}
        {scope === '*' ? 'the whole registry' : scope}.{' '}
        <AskedChange
          id={`remove-${name}`}
          label="Remove"
          title={`Remove the webhook ${name}`}
          change="removeWebhook"
          values={{ webhook: name, scope }}
        >
          Events that wait for another try are not sent any more.
        </AskedChange>
      </p>
      {suspended && (
        <p class="notice">It waits until an admin confirms the tokens of this restored registry.</p>
      )}
      {waiting > 0 && <p>{waiting === 1 ? 'One event waits' : `${waiting} events wait`} for another try.</p>}
      {deliveries.length > 0 && (
        <table>
          <thead>
            <tr>
              <th scope="col">Event</th>
              <th scope="col">Last try</th>
              <th scope="col" class="number">
                Tries
              </th>
              <th scope="col">Answer</th>
            </tr>
          </thead>
          <tbody>
            {deliveries.map((delivery) => (
              <tr>
                <td>{delivery.event}</td>
                <td>{delivery.tries > 0 && <Age atMs={delivery.triedAtMs} />}</td>
                <td class="number">{delivery.tries}</td>
                <td>{outcomeOf(delivery)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  )
}

function outcomeOf({ status, error, durationMs, nextTryMs }: ShownDelivery): string {
  const answer = error ?? (status === undefined ? 'none yet' : `${status} after ${durationMs} ms`)
  return nextTryMs === undefined
    ? answer
    : `${answer}; tried again at ${new Date(nextTryMs).toISOString().slice(11, 16)} UTC`
}
