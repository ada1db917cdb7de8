import type { ComponentChildren } from 'preact'
import { displayScope } from '../../src/access/display-name.js'
import { LOGIN_LIMITS } from '../../src/access/login-limits.js'
import { includesRole } from '../../src/access/role.js'
import type { ShownAccountKey, ShownRole, WhoAmI } from '../../src/client/calls/access-answers.js'
import { cargoConfig } from '../../src/formats/cargo/gateway/login-page.js'
import { hexToBytes } from '../../src/model/codec.js'
import { approvalPath } from '../../src/trust/login-code.js'
import { Layout } from '../layout.js'
import { Command, Link } from '../parts.js'
import { useSite } from '../site.js'

export type SignedIn = WhoAmI & { readonly account: string }

/** Where a login of npm was started. */
export interface LoginOrigin {
  readonly address: string | undefined
  /** Whether this gateway had a request from there. If not, only the link says so. */
  readonly isSeen: boolean
  /** Whether the browser has that address too. */
  readonly isHere: boolean
}

/** `browser/login.ts` shows the parts that fit, by `data-if`. */
function LoginLayout({
  title,
  me,
  children,
}: {
  readonly title: string
  readonly me: WhoAmI
  readonly children: ComponentChildren
}) {
  const { asset, path } = useSite()
  return (
    <Layout title={title} place="account">
      <script
        type="module"
        src={asset('login.js')}
        data-cluster={me.clusterId}
        data-root={path('/')}
        data-viewer={me.account}
      />
      <header class="heading">
        <h1>{title}</h1>
      </header>
      <div class="steps">
        <section>
          {children}
          <p class="refusal" role="alert" data-fill="refusal" />
        </section>
      </div>
    </Layout>
  )
}

/** Adds the key of a terminal or of another browser to the account. */
export function ApproveKeyPage({
  me,
  publicKey,
  keys,
}: {
  readonly me: SignedIn
  readonly publicKey: string
  readonly keys: readonly ShownAccountKey[]
}) {
  const roles = useRoles(me).map((each) => `${each.role} ${placeOf(each)}`)
  const next = approvalPath(hexToBytes(publicKey))
  const lasting = keys.filter(({ untilMs }) => untilMs === undefined).map(({ keyId }) => keyId)
  return (
    <LoginLayout title="Approve a login" me={me}>
      <section data-if="signs" hidden>
        <p>
          The terminal or browser that shows the code can then do everything that{' '}
          <strong>{me.account}</strong> can, <span data-fill="end" />:
        </p>
        <Rights lines={[...roles, 'add keys and make tokens']} />
        <p class="notice">
          Go on only if you have just started this login yourself. Never type a code that somebody sent you.
        </p>
        <form
          id="approve-key"
          class="fields"
          data-public-key={publicKey}
          data-lasting-keys={lasting.join(' ')}
          data-account-expires={me.accountUntilMs !== undefined}
        >
          <label>
            Code
            <input name="code" required autocomplete="off" spellcheck={false} placeholder="XXXX-XXXX" />
          </label>
          <button type="submit" class="button">
            Approve
          </button>
        </form>
      </section>
      <IfReads>
        <p>
          This browser cannot approve a login: a password or a token cannot add keys.{' '}
          <Link to={`/account?again&${new URLSearchParams({ next })}`}>Sign in with SSO</Link>, or open this
          page in the browser in which you accepted your invitation. Or ask an admin for a new link:
        </p>
        <Command text={`ggen-market invite ${me.account} --existing`} />
        <p>If you started this login, you can also run this where you are logged in already:</p>
        <Command text={`ggen-market keys add ${publicKey}`} />
      </IfReads>
      <Done />
    </LoginLayout>
  )
}

/** Shows what a browser that is signed in needs to approve this one. */
export function NewBrowserPage({ me, next }: { readonly me: WhoAmI; readonly next: string | undefined }) {
  const { url } = useSite()
  return (
    <LoginLayout title="Sign in with another browser" me={me}>
      <section id="new-browser" data-if="waits" data-url={url} data-next={next ?? '/account'} hidden>
        <p>Open this address in a browser that is signed in:</p>
        <Command>
          <span data-fill="address" />
        </Command>
        <p>
          Type the code <strong data-fill="code" /> there. This page then goes on by itself.
        </p>
      </section>
      <IfReads>
        <p>
          This needs scripts, https and a browser that knows Ed25519. <Link to="/account">Sign in</Link> in
          another way.
        </p>
      </IfReads>
    </LoginLayout>
  )
}

/** Gives a token to npm, pnpm or yarn. */
export function NpmLoginPage({
  me,
  pageId,
  origin: { address, isSeen, isHere },
}: {
  readonly me: SignedIn
  readonly pageId: string
  readonly origin: LoginOrigin
}) {
  const action = useSite().path(`/npm/-/v1/login/${pageId}`)
  // The same address proves little: an office or a proxy has one for all.
  const seen = isHere ? '' : ', which is not the address of this browser'
  return (
    <LoginLayout title="Log in to npm" me={me}>
      <section data-if="signs reads">
        <p class={isHere ? undefined : 'notice'}>
          This login was started at <strong>{address ?? 'an unknown address'}</strong>
          {isSeen ? seen : ', says the link; this server cannot confirm that'}. Go on only if you have just
          run <code>npm login</code> yourself, or the same with pnpm or yarn.
        </p>
        <TokenRights me={me} />
      </section>
      <form id="new-token" data-if="signs" data-label="npm login" method="post" action={action} hidden>
        <button type="submit" class="button">
          Log in as {me.account}
        </button>
      </form>
      <IfReads>
        <p>This browser cannot make a token. Give your password, or a token that you have.</p>
        <form method="post" action={action} class="fields">
          <input type="hidden" name="name" value={me.account} />
          <label>
            Password
            <input name="password" type="password" autocomplete="current-password" />
          </label>
          <label>
            Token
            <input name="token" type="password" autocomplete="off" placeholder="ggm_…" />
          </label>
          <button type="submit" class="button">
            Log in
          </button>
        </form>
      </IfReads>
      <Done />
    </LoginLayout>
  )
}

/** Makes the token that `cargo login` asks for. */
export function CargoLoginPage({ me }: { readonly me: SignedIn }) {
  const { url } = useSite()
  return (
    <LoginLayout title="Log in to cargo" me={me}>
      <p>
        Name this registry in <code>~/.cargo/config.toml</code>:
      </p>
      <pre>{cargoConfig(`${url}/cargo`)}</pre>
      <TokenRights me={me} />
      <form id="new-token" data-if="signs" data-label="cargo login" hidden>
        <button type="submit" class="button">
          Make a token
        </button>
      </form>
      <IfReads>
        <p>This browser cannot make a token. Make one where you are logged in:</p>
        <Command text="ggen-market token create cargo --role publisher" />
      </IfReads>
      <div data-if="done" role="status" hidden>
        <Command>
          <span data-fill="token" />
        </Command>
      </div>
      <p>
        Paste it into <code>cargo login --registry ggen-market</code>.
      </p>
    </LoginLayout>
  )
}

/** A token may publish, but only where its account may. */
function TokenRights({ me }: { readonly me: SignedIn }) {
  const roles = useRoles(me)
  const lines = [
    'read packages',
    ...roles
      .filter(({ role, scope }) => role !== 'reader' || scope !== '*')
      .map((each) => `${includesRole(each.role, 'publisher') ? 'publish' : 'read'} ${placeOf(each)}`),
    ...(me.mode === 'open' ? ['publish under names that nobody owns'] : []),
    'publish packages that you own, if any',
  ]
  return (
    <>
      <p>
        The token acts as <strong>{me.account}</strong> for {LOGIN_LIMITS.tokenDays} days. It can never
        administer. It can:
      </p>
      <Rights lines={lines} />
    </>
  )
}

function Rights({ lines }: { readonly lines: readonly string[] }) {
  return (
    <ul id="rights">
      {[...new Set(lines)].map((line) => (
        <li>{line}</li>
      ))}
    </ul>
  )
}

/** For a browser that has no key for this, or runs no scripts. */
function IfReads({ children }: { readonly children: ComponentChildren }) {
  return (
    <>
      <section data-if="reads" hidden>
        {children}
      </section>
      <noscript>{children}</noscript>
    </>
  )
}

function Done() {
  return (
    <p data-if="done" role="status" hidden>
      The login is approved. You can close this page.
    </p>
  )
}

function useRoles({ roles }: WhoAmI): readonly ShownRole[] {
  const { nowMs } = useSite()
  return roles.filter(({ untilMs = Number.POSITIVE_INFINITY }) => untilMs > nowMs)
}

function placeOf({ scope, team }: ShownRole): string {
  return `in ${scope === '*' ? 'the whole registry' : displayScope(scope)}${team === undefined ? '' : ` (team ${team})`}`
}
