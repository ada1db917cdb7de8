import { readFile } from 'node:fs/promises'
import { homedir } from 'node:os'
import { isAbsolute, join, resolve } from 'node:path'
import { CargoSource } from '../../formats/cargo/cli/cargo-source.js'
import { MavenSource } from '../../formats/maven/cli/maven-source.js'
import { folderTree, serverTree } from '../../formats/maven/cli/repository-tree.js'
import { NpmSource } from '../../formats/npm/cli/npm-source.js'
import { readNpmrc } from '../../formats/npm/cli/npmrc.js'
import { OciSource } from '../../formats/oci/cli/oci-source.js'
import { PypiSource } from '../../formats/pypi/cli/pypi-source.js'
import { withoutCredentials } from '../../model/address.js'
import { MarketplaceError } from '../../model/error.js'
import type { PackageManager } from '../../model/format.js'
import type { Shell } from '../command-context.js'
import type { Source } from './source.js'
import { SourceServer } from './source-server.js'

export interface SourceOptions {
  readonly tokenFile?: string
}

/** The formats that can be imported, beside images. */
const SOURCES = {
  npm: async (shell, base, token) =>
    new NpmSource(new SourceServer('npm', base, { token: token ?? (await npmrcAuthorization(shell, base)) })),
  cargo: async (_, base, token) => new CargoSource(new SourceServer('cargo', base, { token })),
  pypi: async (_, base, token) =>
    new PypiSource(new SourceServer('pypi', base, { token: token && withLogin(token) })),
  maven: async (_, base, token) => {
    const server = new SourceServer('maven', base, { token: token && withLogin(token) })
    return new MavenSource(server, isAbsolute(base) ? folderTree(base) : serverTree(server))
  },
} satisfies Partial<
  Record<PackageManager, (shell: Shell, base: string, token: string | undefined) => Promise<Source>>
>

/** The formats whose repositories can be a folder on this machine. */
const IN_FOLDERS: readonly SourceFormat[] = ['maven']

export type SourceFormat = keyof typeof SOURCES
export const SOURCE_FORMATS = Object.keys(SOURCES) as readonly SourceFormat[]

/**
 * Returns the registry at an address. Its token comes from the named file, from the environment, or for npm from the user's .npmrc.
 * @param format by default cargo for an address that begins with `sparse+`, and else npm
 * @throws INVALID_ARGUMENT, FILE_INVALID
 */
export async function openSource(
  shell: Shell,
  address: string,
  options: SourceOptions,
  format: SourceFormat = address.startsWith('sparse+') ? 'cargo' : 'npm',
): Promise<Source> {
  const isFolder = IN_FOLDERS.includes(format) && !address.includes('://')
  const base = isFolder ? resolve(shell.workFolder, address) : baseOf(address)
  return SOURCES[format](shell, base, await givenToken(shell, options.tokenFile))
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
function withLogin(token: string): string {
  return token.includes(':') ? `Basic ${Buffer.from(token).toString('base64')}` : token
}

function baseOf(address: string): string {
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

async function givenToken({ env, workFolder }: Shell, file: string | undefined): Promise<string | undefined> {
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
