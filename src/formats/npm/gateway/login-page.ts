import { hash } from 'node:crypto'

const STYLE = `
:root { color-scheme: light dark; font: 1rem/1.5 system-ui, sans-serif }
body { max-width: 34rem; margin: 12vh auto; padding: 0 1rem }
input, button { font: inherit; padding: .5rem .75rem; box-sizing: border-box }
input { width: 100%; margin: .25rem 0 1rem; font-family: ui-monospace, monospace }
code { font-family: ui-monospace, monospace }
form, pre { margin: 1.5rem 0 }
pre { overflow-x: auto }
[role=alert] { border-left: .25rem solid #c22; padding-left: .75rem }
`

/** The page runs no code, loads nothing, sends its form only to this gateway, and cannot be shown inside another page. */
export const PAGE_HEADERS = {
  'content-type': 'text/html; charset=utf-8',
  'content-security-policy': [
    "default-src 'none'",
    `style-src 'sha256-${hash('sha256', STYLE, 'base64')}'`,
    "form-action 'self'",
    "frame-ancestors 'none'",
    "base-uri 'none'",
  ].join('; '),
  // Without any referrer, browsers would not say either that the form comes from this gateway.
  'referrer-policy': 'same-origin',
  'cache-control': 'no-store',
} as const

const HOW_TO_MAKE_TOKEN = `<p>This command makes one:</p>
<pre><code>ggen-market token create laptop --role publisher</code></pre>`

const PASSWORD_FORM = `
<form method="post">
<p>Or log in with the password that you set with <code>ggen-market access password</code>:</p>
<label for="name">Name</label>
<input id="name" name="name" autocomplete="username" spellcheck="false" required>
<label for="password">Password</label>
<input id="password" name="password" type="password" autocomplete="current-password" required>
<button>Log in</button>
</form>`

/** The page on which a user gives a token to a client. */
export function loginPage({
  claimed,
  problem,
}: {
  /** Whether the registry has an admin. If not, any new token can publish. */
  readonly claimed: boolean
  /** Why the last try failed. */
  readonly problem?: string | undefined
}): string {
  const alert = problem === undefined ? '' : `<p role="alert">${escaped(problem)}</p>`
  const fresh = claimed
    ? ''
    : `<form method="post">
<p>This registry has no admin yet, so every new token can publish packages.</p>
<button name="fresh" value="yes">Log in with a new token</button>
</form>`
  return page(
    'Log in',
    `<p>Go on only if you have just started a login yourself, such as <code>npm login</code>. That program gets the token.</p>
${alert}${fresh}
<form method="post">
<label for="token">${claimed ? 'Your token' : 'Or a token that you have'}</label>
<input id="token" name="token" type="password" autocomplete="off" spellcheck="false" required placeholder="ggm_…">
<button>Log in</button>
</form>
${claimed ? HOW_TO_MAKE_TOKEN + PASSWORD_FORM : ''}`,
  )
}

export function loggedInPage(name: string): string {
  return page(
    'You are logged in',
    `<p>As <strong>${escaped(name)}</strong>. You can close this page and go back to the terminal.</p>`,
  )
}

export function endedPage(): string {
  return page('This login has expired', '<p>Start it again in the terminal.</p>')
}

function page(title: string, body: string): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${title}</title>
<style>${STYLE}</style>
<h1>${title}</h1>
${body}
</html>
`
}

function escaped(text: string): string {
  return text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`)
}
