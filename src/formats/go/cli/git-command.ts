import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { MarketplaceError } from '../../../model/error.js'

const OUTPUT_BYTES_MAX = 256 * 1024 * 1024

export type Env = Readonly<Record<string, string | undefined>>

export interface GitOptions {
  /** Options of git itself, which stand before the command. */
  readonly settings?: readonly string[]
  /** Its standard input. */
  readonly input?: string
  /** Default: no limit. */
  readonly waitMsMax?: number
  /** Whether the exit code 1 means that nothing was found. The output is then empty. */
  readonly mayFindNothing?: true
  /** What the user can do if it fails. */
  readonly help?: string
}

/** As {@link gitBytes}, for text. */
export async function runGit(...parameters: Parameters<typeof gitBytes>): Promise<string> {
  return (await gitBytes(...parameters)).toString()
}

/** Runs git in a folder, and returns what it prints. @throws FILE_INVALID */
export async function gitBytes(
  cwd: string,
  env: Env,
  args: readonly string[],
  { settings = [], input, waitMsMax = 0, mayFindNothing, help }: GitOptions = {},
): Promise<Buffer> {
  try {
    const options = { cwd, env, encoding: 'buffer', maxBuffer: OUTPUT_BYTES_MAX, timeout: waitMsMax } as const
    // A clone does not get the replacements of `git replace`, so Go never sees them.
    const running = promisify(execFile)('git', ['--no-replace-objects', ...settings, ...args], options)
    // If git ends before it has read everything, its exit code tells why.
    running.child.stdin?.on('error', () => {}).end(input)
    return (await running).stdout
  } catch (cause) {
    const { code, stderr } = cause as { code?: unknown; stderr?: Buffer }
    if (mayFindNothing && code === 1) return Buffer.alloc(0)
    const why = code === 'ENOENT' ? 'it is not installed' : String(stderr).trim().split('\n', 1)[0]
    throw gitFailed(args[0] ?? '', why || `exit code ${code}`, help, cause)
  }
}

export function gitFailed(
  command: string,
  why: string,
  help = 'make git work there. Without it, files that are not committed would be published',
  cause?: unknown,
): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: 'PATH',
    message: `the module is in a checkout, and \`git ${command}\` failed: ${why}`,
    help,
    cause,
  })
}
