import type { MarketplaceError } from '../../src/model/error.js'
import { Layout } from '../layout.js'
import { Link, Prose } from '../parts.js'

/** Says why a page cannot be shown. */
export function ProblemPage({
  error,
  status,
  asked,
}: {
  readonly error: MarketplaceError
  readonly status: number
  /** The page that was asked for. */
  readonly asked: string
}) {
  const title =
    { 401: 'Sign in first', 403: 'Not allowed', 404: 'Not found', 410: 'Taken down' }[status] ??
    'This did not work'
  return (
    <Layout title={title}>
      <section class="problem">
        <h1>{title}</h1>
        {status === 401 ? (
          <>
            <p>Only people with an account can read this page.</p>
            <p>
              <Link to={`/account?next=${encodeURIComponent(asked)}`} class="button">
                Sign in
              </Link>
            </p>
          </>
        ) : (
          <>
            <p>
              <Prose>{error.message}</Prose>
            </p>
            <p class="soft">
              <Prose>{error.help}</Prose>
            </p>
            <p>
              <Link to="/">Go to the home page</Link>
            </p>
          </>
        )}
      </section>
    </Layout>
  )
}
