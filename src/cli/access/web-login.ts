import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { LOGIN_LIMITS } from '../../access/login-limits.js'
import type { WhoAmI } from '../../client/calls/access-answers.js'
import { isUrl } from '../../model/address.js'
import { bytesToHex } from '../../model/codec.js'
import { MarketplaceError } from '../../model/error.js'
import { approvalPath, newLoginCode } from '../../trust/login-code.js'
import type { Ed25519Signer } from '../../trust/signer.js'
import type { CommandContext, Shell } from '../command-context.js'

/** Returns the command with which an admin gives an account to a key. */
export function grantCommand(publicKey: Uint8Array): string {
  return `ggen-market access grant NAME ROLE --key ${bytesToHex(publicKey)}`
}

/**
 * Shows where a key can be approved, and waits until it belongs to an account, however it got there. No server knows of the wait.
 * @throws CALLER_UNKNOWN after `--timeout`, by default ten minutes
 */
export async function waitForApproval(context: CommandContext, signer: Ed25519Signer): Promise<WhoAmI> {
  const { output, shell } = context
  const { publicKey } = signer
  const endMs = performance.now() + context.timeoutMs(LOGIN_LIMITS.loginMs / 1_000)
  const url = context.endpoints().find(isUrl)
  const page = `${url ?? 'URL_OF_THE_WEB_UI'}${approvalPath(publicKey)}`
  const lines = [
    'open this page in a browser:',
    `  ${page}`,
    'and type this code there:',
    `  ${newLoginCode(publicKey, { bytes: randomBytes })}`,
    'no account yet? Ask an admin for an invitation, or to run:',
    `  ${grantCommand(publicKey)}`,
    'waiting… (after Ctrl-C, the page and the command still work)',
  ]
  for (const line of lines) output.note(line)
  if (url !== undefined && output.interactive) openInBrowser(page, shell)
  return context.withIdentity({ signer, clusterId: undefined }, async ({ access }) => {
    while (performance.now() < endMs) {
      await setTimeout(LOGIN_LIMITS.pollMs)
      const me = await access.whoAmI().catch(unlessPassing)
      if (me?.account !== undefined) return me
    }
    throw new MarketplaceError({
      reason: 'CALLER_UNKNOWN',
      message: 'nobody has approved this login in time',
      help: 'approve it now, then run `ggen-market whoami`',
      details: { publicKey: bytesToHex(publicKey) },
    })
  })
}

/** The registry may restart or elect a leader meanwhile. */
export function unlessPassing(error: unknown): undefined {
  const passing = ['UNAVAILABLE', 'DEADLINE_EXCEEDED', 'RESOURCE_EXHAUSTED']
  if (!(error instanceof MarketplaceError && passing.includes(error.code))) throw error
}

/** Failures do not matter, since the address is printed too. */
function openInBrowser(url: string, { env }: Shell): void {
  // Without a display, xdg-open would start a text browser.
  const ofLinux = env.DISPLAY || env.WAYLAND_DISPLAY ? ['xdg-open'] : []
  const ofSystem = { darwin: ['open'], win32: ['rundll32', 'url.dll,FileProtocolHandler'] }[
    process.platform as string
  ]
  const [program, ...args] = env.BROWSER ? [env.BROWSER] : env.SSH_CONNECTION ? [] : (ofSystem ?? ofLinux)
  if (program === undefined) return
  spawn(program, [...args, url], { stdio: 'ignore', detached: true })
    .on('error', () => {})
    .unref()
}
