import { spawnSync } from 'node:child_process'
import type { EditedFile, FileFormat, SettingsFile } from '../../../cli/setup/settings-file.js'
import type { ToolPlace } from '../../../cli/setup/tool-files.js'
import { MarketplaceError } from '../../../model/error.js'
import { quietly } from '../../../model/quietly.js'
import { isTable, type Table } from '../../../model/table.js'
import { readIfAny } from '../../../runtime/absent.js'
import { looksLikeToken } from '../../../trust/token-text.js'

export const IMAGE_USER = '__token__'
/** A helper may ask the user to unlock a keychain. */
const HELPER_WAIT_MS = 120_000

/** Where a tool keeps its login to one registry. */
export interface ImageLogin {
  /** A file in the format of docker's `config.json`. */
  readonly path: string
  readonly host: string
  /** The credential helper that the file names. The tool then ignores a token in the file. */
  readonly helper: string | undefined
  readonly env: ToolPlace['env']
}

/** Sets the entry at `[host]`: to a token, or, for an empty value, to the empty entry that stands for a login in a helper. */
const AUTHS: FileFormat = {
  forbidsMark: true,
  edit(text, { at: [host], value }) {
    const file = tableOf(text.trim() || '{}')
    const auths = file?.auths ?? {}
    if (file === undefined || !isTable(auths)) return undefined
    const entry = value === '' ? {} : { auth: Buffer.from(`${IMAGE_USER}:${value}`).toString('base64') }
    if (JSON.stringify(auths[host]) === JSON.stringify(entry)) return text
    const indent = /^[ \t]+/m.exec(text)?.[0] ?? '\t'
    return `${JSON.stringify({ ...file, auths: { ...auths, [host]: entry } }, undefined, indent)}\n`
  },
  read(text, [host]) {
    const { auth = '', identitytoken } = Object(valueAt(tableOf(text), 'auths', host))
    return identitytoken || /:(.+)/s.exec(Buffer.from(String(auth), 'base64').toString())?.[1]
  },
}

/** @param hasStore whether the tool obeys `credsStore`, the helper for all hosts */
export function imageLoginIn(
  path: string,
  host: string,
  hasStore: boolean,
  env: ToolPlace['env'],
): ImageLogin {
  const file = tableOf(textOf(path))
  const named = valueAt(file, 'credHelpers', host) ?? (hasStore ? file?.credsStore : undefined)
  const helper = typeof named === 'string' && named !== '' ? `docker-credential-${named}` : undefined
  return { path, host, helper, env }
}

/** Returns the token or password; undefined if there is none, or its helper fails. */
export function readImageLogin(login: ImageLogin): string | undefined {
  const { path, host, helper } = login
  const found =
    helper === undefined
      ? AUTHS.read(textOf(path), [host])
      : tableOf(askHelper(login, helper, 'get', host).stdout ?? '')?.Secret
  return typeof found === 'string' && found !== '' ? found : undefined
}

/**
 * Stores a token as `docker login` does.
 * @param edit changes the file, and keeps a copy if that replaces a password
 * @throws CONFIG_INVALID
 */
export async function writeImageLogin(
  login: ImageLogin,
  token: string,
  edit: (file: SettingsFile) => Promise<readonly EditedFile[]>,
): Promise<'changed' | 'unchanged'> {
  const { path, host, helper } = login
  const stored = helper === undefined ? undefined : readImageLogin(login)
  const isForHelper = helper !== undefined && stored !== token
  // A copy would take the password out of its keychain.
  if (isForHelper && stored !== undefined && !looksLikeToken(stored))
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field: path,
      message: `${helper} has the password of another service for ${host}`,
      help: `if you need it no more, log out of ${host}, and repeat this`,
    })
  if (isForHelper) {
    const secret = JSON.stringify({ ServerURL: host, Username: IMAGE_USER, Secret: token })
    const { status, error, stdout, stderr } = askHelper(login, helper, 'store', secret)
    if (status !== 0) {
      const said = `${stdout ?? ''}${stderr ?? ''}`.trim().replaceAll(token, 'TOKEN').slice(0, 200)
      throw new MarketplaceError({
        reason: 'CONFIG_INVALID',
        field: path,
        message: `${helper} did not take the token: ${said || error?.message || `exit code ${status}`}`,
        help: `install or unlock it, or remove it from ${path}. Then repeat this`,
      })
    }
  }
  const settings = [{ at: [host], value: helper === undefined ? token : '' }] as const
  const [edited] = await edit({ path, format: AUTHS, settings, isSecret: true })
  if (edited !== undefined && edited.outcome !== 'refused') return isForHelper ? 'changed' : edited.outcome
  throw new MarketplaceError({
    reason: 'CONFIG_INVALID',
    field: path,
    message: `${path} is not JSON with a table of logins, so it cannot be changed safely`,
    help: 'repair or remove it, and repeat this',
  })
}

/** The protocol of docker-credential-helpers. Secrets pass on standard input, where other users cannot see them. */
function askHelper({ env }: ImageLogin, helper: string, action: 'get' | 'store', input: string) {
  const options = { input, env: { PATH: '', ...env }, encoding: 'utf8', timeout: HELPER_WAIT_MS } as const
  return spawnSync(helper, [action], options)
}

function textOf(path: string): string {
  return (readIfAny(path) ?? '').replace(/^\ufeff/, '')
}

function tableOf(text: string): Table | undefined {
  const value: unknown = quietly(() => JSON.parse(text))
  return isTable(value) ? value : undefined
}

function valueAt(table: Table | undefined, ...keys: string[]): unknown {
  return keys.reduce<unknown>((value, key) => (isTable(value) ? value[key] : undefined), table)
}
