import { readFile } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { CargoSource } from '../../formats/cargo/cli/cargo-source.js'
import { NpmSource } from '../../formats/npm/cli/npm-source.js'
import { readNpmrc } from '../../formats/npm/cli/npmrc.js'
import { OciSource } from '../../formats/oci/cli/oci-source.js'
import { withoutCredentials } from '../../model/address.js'
import { MarketplaceError } from '../../model/error.js'
import type { ArchiveManager, PackageManager } from '../../model/format.js'
import type { Shell } from '../command-context.js'
import { formatsWith } from '../file-formats.js'
import type { FormatSource } from '../format-commands.js'
import type { Source } from './source.js'
import { SourceServer } from './source-server.js'

export interface SourceOptions {
  readonly tokenFile?: string
}

const OF_FILE_FORMATS: Partial<Record<PackageManager, FormatSource>> = formatsWith('source')

/** The formats that can be imported, beside images. */
export const SOURCE_FORMATS = ['npm', 'cargo', ...Object.keys(OF_FILE_FORMATS)] as readonly PackageManager[]

/** How the formats whose versions have one archive are opened. */
const OF_ARCHIVE_FORMATS: Readonly<Record<ArchiveManager, FormatSource['open']>> = {
  npm: async (base, token) => new NpmSource(new SourceServer('npm', base, { token })),
  cargo: async (base, token) => new CargoSource(new SourceServer('cargo', base, { token })),
}

/** Finds the token in the settings of a format's own tool. */
const STORED_TOKENS: Partial<Record<PackageManager, typeof npmrcAuthorization>> = { npm: npmrcAuthorization }

/**
 * Returns the registry at an address. Its token comes from the named file, from the environment, or for npm from the user's .npmrc.
 * @param format by default cargo for an address that begins with `sparse+`, and else npm
 * @throws INVALID_ARGUMENT, FILE_INVALID
 */
export async function openSource(
  shell: Shell,
  address: string,
  options: SourceOptions,
  format: PackageManager = address.startsWith('sparse+') ? 'cargo' : 'npm',
): Promise<Source> {
  const source = OF_FILE_FORMATS[format]
  const isFolder = source?.readsFolders && !address.includes('://')
  const base = isFolder ? resolve(shell.workFolder, address) : baseOf(address)
  const token = await givenToken(shell, options.tokenFile)
  if (source !== undefined) return sourceAt(format, base, token && withLogin(token))
  return sourceAt(format, base, token ?? (await STORED_TOKENS[format]?.(shell, base)))
}

/** @param token as an upstream of the format takes it, or a whole header */
export function sourceAt(format: PackageManager, base: string, token: string | undefined): Promise<Source> {
  return (
    OF_FILE_FORMATS[format]?.open(base, token) ?? OF_ARCHIVE_FORMATS[format as ArchiveManager](base, token)
  )
}

/** As {@link openSource}, for a registry of images. */
export async function openOciSource(
  shell: Shell,
  address: string,
  options: SourceOptions,
): Promise<OciSource> {
  return new OciSource(baseOf(address), await givenToken(shell, options.tokenFile))
}

/** Turns `USER:PASSWORD` into a header. Any other token stays. */
export function withLogin(token: string): string {
  return token.includes(':') ? `Basic ${Buffer.from(token).toString('base64')}` : token
}

/** @throws INVALID_ARGUMENT */
export function baseOf(address: string): string {
  const text = address.replace(/^sparse\+/, '').replace(/\/+$/, '')
  const url = URL.canParse(text) ? new URL(text) : undefined
  const isServer = url?.protocol === 'https:' || url?.protocol === 'http:'
  if (isServer && url.username + url.password === '' && url.search === '' && url.hash === '') return text
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'URL',
    message: `${JSON.stringify(withoutCredentials(address))} is not the address of a registry`,
    help: /:\/\/.*@/.test(address)
      ? 'leave out the login, and write `Basic` and the base64 of USER:PASSWORD into a file for --token-file'
      : 'use one such as https://npm.example.org or sparse+https://crates.example.org/index/',
  })
}

/** @throws FILE_INVALID */
export async function givenToken(
  { env, workFolder }: Shell,
  file: string | undefined,
): Promise<string | undefined> {
  if (file === undefined) return env.GGEN_MARKET_SOURCE_TOKEN?.trim() || undefined
  const token = (await readFile(resolve(workFolder, file), 'utf8')).trim()
  if (/^[\x21-\x7e]+( [\x21-\x7e]+)?$/.test(token)) return token
  throw new MarketplaceError({
    reason: 'FILE_INVALID',
    field: '--token-file',
    message: `${file} does not contain a token`,
    help: 'write only the token into the file',
  })
}

/** npm looks for an entry with the address of the registry, then with each folder above. */
async function npmrcAuthorization({ env }: Shell, base: string): Promise<string | undefined> {
  const path = env.NPM_CONFIG_USERCONFIG ?? env.npm_config_userconfig ?? join(env.HOME ?? homedir(), '.npmrc')
  const text = await readFile(path, 'utf8').catch(() => '')
  const { host, pathname } = new URL(base)
  for (let folder = `${pathname.replace(/\/$/, '')}/`; ; folder = folder.replace(/[^/]*\/$/, '')) {
    const entry = (key: string) =>
      readNpmrc(text, `//${host}${folder}:${key}`)?.replace(VARIABLE, valueIn(env))
    const [token, basic] = [entry('_authToken'), entry('_auth')]
    if (token) return `Bearer ${token}`
    if (basic) return `Basic ${basic}`
    const [user, password] = [entry('username'), entry('_password')]
    // `_password` is in base64.
    if (user && password)
      return `Basic ${Buffer.from(`${user}:${Buffer.from(password, 'base64')}`).toString('base64')}`
    if (folder === '/') return undefined
  }
}

const VARIABLE = /\$\{([^}]+)\}/g

function valueIn(env: Shell['env']): (whole: string, name: string) => string {
  return (whole, name) => env[name] ?? whole
}
