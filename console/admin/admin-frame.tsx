import type { ComponentChildren } from 'preact'
import type { WhoAmI } from '../../src/client/calls/access-answers.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { tokenMissing } from '../../src/gateway/callers.js'
import { MarketplaceError } from '../../src/model/error.js'
import { Layout } from '../layout.js'
import { Link } from '../parts.js'
import { rightsOf } from '../rights.js'

const ADMIN_PAGES = {
  '/admin': 'Overview',
  '/accounts': 'People',
  '/admin/tokens': 'Service tokens',
  '/admin/sso': 'SSO',
  '/admin/scopes': 'Scopes',
  '/admin/upstreams': 'Upstreams',
  '/admin/storage': 'Storage',
  '/admin/takedown': 'Takedown',
  '/writes': 'Audit log',
} as const

/** Returns the reader of a page for admins. A node decides again about each change. @throws CALLER_UNKNOWN, NOT_ALLOWED */
export async function readAdmin({ client }: GatewayCaller, nowMs: number): Promise<WhoAmI> {
  const me = await client.access.whoAmI()
  if (rightsOf(me.roles, nowMs).isAdmin) return me
  if (me.claimed && me.account === undefined) throw tokenMissing()
  throw new MarketplaceError({
    reason: 'NOT_ALLOWED',
    message: me.claimed
      ? `this page is for admins, and ${me.account} is not one`
      : 'this registry has no admin yet',
    help: me.claimed ? 'ask an admin to make the change' : 'run `ggen-market access claim NAME` on a node',
  })
}

/** What all pages for admins have in common. Its children are shown anew after each change. */
export function AdminFrame({
  me,
  page,
  title = ADMIN_PAGES[page],
  above,
  children,
}: {
  readonly me: WhoAmI
  readonly page: keyof typeof ADMIN_PAGES
  readonly title?: string
  /** Stays after a change, such as a new token. */
  readonly above?: ComponentChildren
  readonly children: ComponentChildren
}) {
  return (
    <Layout title={title} place="admin" signsFor={me.clusterId}>
      <div class="admin">
        <nav aria-label="Admin">
          {Object.entries(ADMIN_PAGES).map(([to, name]) => (
            <Link to={to} current={to === page}>
              {name}
            </Link>
          ))}
        </nav>
        <div>
          <h1>{title}</h1>
          <p class="notice if-not-signs">
            To change something here, this browser needs a key. <Link to="/account">Your account</Link> shows
            how to add one.
          </p>
          {above}
          <div id="live">
            <div class="wide">{children}</div>
          </div>
        </div>
      </div>
    </Layout>
  )
}
