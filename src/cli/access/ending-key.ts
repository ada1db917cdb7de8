import { displayScope } from '../../access/display-name.js'
import type { ShownToken, WhoAmI } from '../../client/calls/access-answers.js'
import { LIMITS } from '../../model/limit.js'
import { shellWord } from '../../model/quoted.js'
import type { CommandContext } from '../command-context.js'
import { formatDay } from './format-role.js'

const WARNED_DAYS = 7
const DAY_MS = 24 * 3_600_000

/** Warns on standard error if the account, key or token in use ends within seven days. */
export function warnOfEnd({ output }: CommandContext, me: WhoAmI | undefined): void {
  const { keyId, keyUntilMs, token, accountUntilMs = Number.POSITIVE_INFINITY } = me ?? {}
  if (accountUntilMs - Date.now() <= WARNED_DAYS * DAY_MS)
    output.note(
      `warning: your account expires on ${formatDay(accountUntilMs)}; sign in to the web UI with SSO to keep it`,
    )
  if (keyId === undefined || keyUntilMs === undefined) return
  const leftMs = keyUntilMs - Date.now()
  if (leftMs > WARNED_DAYS * DAY_MS) return
  // The key of a build ends soon, and the next build gets another one.
  if (token?.label === 'build' && leftMs <= LIMITS.buildKeyMs) return
  const command = token === undefined ? 'ggen-market keys generate' : commandForToken(token)
  const what = token === undefined ? 'key' : 'token'
  output.note(
    `warning: your ${what} ${keyId} expires on ${formatDay(keyUntilMs)}; make a new one: ${command}`,
  )
}

function commandForToken({ label, role, scope }: ShownToken): string {
  const words = ['ggen-market token create', ...(label === '' ? [] : [shellWord(label)])]
  return [...words, '--role', role, '--scope', shellWord(displayScope(scope))].join(' ')
}
