import type { ComponentChildren } from 'preact'
import type { ClusterId } from '../src/model/node-id.js'
import { Day, Link } from './parts.js'
import { useSite } from './site.js'

const NAME = 'ggen marketplace'

/** Pages warn this long before an account expires. */
const WARNING_MS = 7 * 86_400_000

export interface LayoutProps {
  readonly title: string
  /** Text in the search field. */
  readonly query?: string | undefined
  /** Which entry of the menu the page belongs to. */
  readonly place?:
    | 'packages'
    | 'images'
    | 'affected'
    | 'setup'
    | 'admin'
    | 'cluster'
    | 'manual'
    | 'account'
    | undefined
  /** The registry for which the reader can sign on this page. Absent: the page changes nothing. */
  readonly signsFor?: ClusterId | undefined
  /** The start page has a search field of its own. */
  readonly isStart?: boolean
  readonly children: ComponentChildren
}

/** What all pages have in common. */
export function Layout({ title, query, place, signsFor, isStart = false, children }: LayoutProps) {
  const { asset, path, viewer, rights } = useSite()
  return (
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <title>{isStart ? NAME : `${title} – ${NAME}`}</title>
        <link rel="preload" href={asset('text.woff2')} as="font" type="font/woff2" crossorigin="" />
        <link rel="stylesheet" href={asset('style.css')} />
        <link rel="icon" href={asset('icon.svg')} type="image/svg+xml" />
        <script type="module" src={asset('page.js')} />
        {signsFor !== undefined && (
          <script
            type="module"
            src={asset('account.js')}
            data-cluster={signsFor}
            data-root={path('/')}
            data-viewer={viewer}
          />
        )}
      </head>
      <body>
        <a class="skip" href="#content">
          Skip to content
        </a>
        <header class="top">
          <Link to="/" class="home">
            <img src={asset('icon.svg')} alt="" width="26" height="26" />
            {NAME}
          </Link>
          {!isStart && <SearchField query={query} />}
          <nav aria-label="Registry">
            <Link to="/packages" current={place === 'packages'}>
              Packages
            </Link>
            <Link to="/images" current={place === 'images'}>
              Images
            </Link>
            <Link to="/affected" current={place === 'affected'}>
              Affected
            </Link>
            <Link to="/setup" current={place === 'setup'}>
              Setup
            </Link>
            {rights.isAdmin && (
              <>
                <Link to="/admin" current={place === 'admin'}>
                  Admin
                </Link>
                <Link to="/cluster" current={place === 'cluster'}>
                  Cluster
                </Link>
              </>
            )}
            <Link to="/manual" current={place === 'manual'}>
              Manual
            </Link>
            <Link to="/account" current={place === 'account'}>
              {viewer ?? 'Sign in'}
            </Link>
          </nav>
        </header>
        <main id="content" tabIndex={-1}>
          <ExpiryWarning />
          {children}
        </main>
        {signsFor !== undefined && <div id="done" aria-live="polite" />}
      </body>
    </html>
  )
}

function ExpiryWarning() {
  const { viewerUntilMs, nowMs } = useSite()
  if (viewerUntilMs === undefined || viewerUntilMs - nowMs > WARNING_MS) return null
  return (
    <p class="notice wide">
      Your account and its tokens expire on <Day atMs={viewerUntilMs} />.{' '}
      <Link to="/account?again">Sign in with SSO</Link> to keep them.
    </p>
  )
}

export function SearchField({
  query,
  isLarge = false,
}: {
  readonly query?: string | undefined
  readonly isLarge?: boolean
}) {
  const { path } = useSite()
  return (
    <search class={isLarge ? 'large' : undefined}>
      <form action={path('/search')}>
        <input
          type="search"
          name="q"
          value={query}
          aria-label="Search packages"
          aria-keyshortcuts="/"
          placeholder="Search packages"
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          autofocus={isLarge}
        />
        <button type="submit">Search</button>
      </form>
    </search>
  )
}
