// The places beside those of `setup` in which npm, pnpm, yarn and bun find a registry or a password.
import { dirname, join, resolve } from 'node:path'
import {
  ENVIRONMENT,
  foldersBelow,
  namingOthers,
  type OtherSetting,
  passwordConflict,
  textOf,
  variablesOf,
} from '../../../cli/setup/other-settings.js'
import { readToml } from '../../../cli/setup/toml-text.js'
import type { Tool, ToolPlace } from '../../../cli/setup/tool-files.js'
import { readYaml } from '../../../cli/setup/yaml-text.js'
import { quietly } from '../../../model/quietly.js'
import { looksLikeToken } from '../../../trust/token-text.js'
import { readAllNpmrc } from './npmrc.js'

/** The registries that one place names, by the names of their settings. */
interface Registries {
  readonly place: string
  /** Whether it wins over the file that `setup` changes. */
  readonly wins: boolean
  readonly main: Readonly<Record<string, unknown>>
  readonly scopes: readonly { readonly scope: string; readonly name: string; readonly url: unknown }[]
}

/** The prefixes of the variables that stand for settings of `.npmrc`. pnpm reads those of npm only before version 11. */
function variablePrefixes(tool: Tool, { isOldPnpm }: ToolPlace): string[] {
  if (tool === 'pnpm' && !isOldPnpm) return ['pnpm_config_']
  return ['npm_config_', ...(tool === 'bun' ? ['bun_config_'] : []), ...(tool === 'yarn1' ? ['yarn_'] : [])]
}

export function userNpmrc({ env, project, home }: ToolPlace): string {
  const [, named] = Object.entries(env).find(([name]) => name.toLowerCase() === 'npm_config_userconfig') ?? []
  return resolve(project, named || join(home, '.npmrc'))
}

/** For the tools that read `.npmrc`. */
export function otherNpmSettings(tool: Tool, place: ToolPlace, registry: string): OtherSetting[] {
  const { project, workFolder, home, env } = place
  const nested = tool === 'yarn1' ? foldersBelow(project, workFolder) : []
  const ofFile = (path: string, wins = false) => inNpmrc(path, wins, readAllNpmrc(textOf(path)), [''])
  const all = [
    inNpmrc(ENVIRONMENT, true, env, variablePrefixes(tool, place)),
    ...(tool === 'pnpm' ? [inPnpmWorkspace(join(project, 'pnpm-workspace.yaml'))] : []),
    ...(tool === 'bun' ? [inBunfig(join(project, 'bunfig.toml'))] : []),
    ...(tool === 'bun' ? [inBunfig(join(env.XDG_CONFIG_HOME || home, '.bunfig.toml'))] : []),
    ...nested.map((folder) => ofFile(join(folder, '.npmrc'), true)),
    ofFile(join(project, '.npmrc')),
    ofFile(userNpmrc(place)),
    ...(tool === 'yarn1' ? [project, home].map((folder) => inYarn1rc(join(folder, '.yarnrc'))) : []),
  ]
  return [
    ...othersAmong(all, place, registry),
    ...inManifest(place, registry),
    ...tokenInProject(place, registry),
  ]
}

function tokenInProject({ project, env }: ToolPlace, registry: string): OtherSetting[] {
  const path = join(project, '.npmrc')
  const name = `${registry.replace(/^https?:/, '')}:_authToken`
  const token = readAllNpmrc(textOf(path))[name]?.replace(
    /\$\{(\w+)\??\}/g,
    (_, variable) => env[variable] ?? '',
  )
  return token === undefined || looksLikeToken(token) ? [] : [{ place: path, name, effect: 'token' }]
}

export function otherYarnSettings(place: ToolPlace, registry: string): OtherSetting[] {
  const { project, workFolder, env } = place
  const variables = variablesOf(env, 'YARN_NPM_REGISTRY_SERVER')
  const all = [
    { place: ENVIRONMENT, wins: true, main: variables, scopes: [] },
    ...foldersBelow(project, workFolder).map((folder) => inYarnrc(join(folder, '.yarnrc.yml'), true)),
    ...yarnFilesOf(place).map((path) => inYarnrc(path, false)),
  ]
  const publishing = yarnFilesOf(place).flatMap((path) =>
    namingOthers(registry, path, 'publish', {
      npmPublishRegistry: readYaml(textOf(path), ['npmPublishRegistry']),
    }),
  )
  return [...othersAmong(all, place, registry), ...publishing, ...inManifest(place, registry)]
}

/** A password without an address goes to whichever registry is the default. */
export function npmPasswordConflict(tool: Tool, place: ToolPlace): string | undefined {
  const KEYS = ['_auth', '_authToken', '_password']
  const inFiles = [join(place.project, '.npmrc'), userNpmrc(place)].flatMap((path) => {
    const values = readAllNpmrc(textOf(path))
    return KEYS.map((key) => [`${key} in ${path}`, values[key]])
  })
  const names = [...KEYS, ...(tool === 'bun' ? ['token'] : [])].flatMap((key) =>
    variablePrefixes(tool, place).map((prefix) => `${prefix}${key}`.toLowerCase()),
  )
  const variables = Object.entries(place.env).filter(([name]) => names.includes(name.toLowerCase()))
  const help = 'Remove it, or write the address of its registry before it, as `npm config fix` does'
  return passwordConflict(tool, Object.fromEntries([...inFiles, ...variables]), help)
}

export function yarnPasswordConflict(place: ToolPlace): string | undefined {
  const { scope, env } = place
  const tables = [[], ...(scope === undefined ? [] : [['npmScopes', scope.slice(1)]])]
  const keys = tables.flatMap((table) => ['npmAuthToken', 'npmAuthIdent'].map((key) => [...table, key]))
  const inFiles = yarnFilesOf(place).flatMap((path) =>
    keys.map((at) => [`${at.join('.')} in ${path}`, readYaml(textOf(path), at)]),
  )
  const variables = variablesOf(env, 'YARN_NPM_AUTH_TOKEN', 'YARN_NPM_AUTH_IDENT')
  const help = 'Remove it, or move it to npmRegistries, under the address of its registry'
  return passwordConflict('yarn', { ...Object.fromEntries(inFiles), ...variables }, help)
}

/** @param all the one that wins over the others first */
function othersAmong(all: readonly Registries[], { scope }: ToolPlace, registry: string): OtherSetting[] {
  const found: OtherSetting[] = []
  const decided = new Set<string>()
  for (const { place, wins, main, scopes } of all) {
    if (wins && scope === undefined) found.push(...namingOthers(registry, place, 'wins', main))
    for (const each of scopes.filter(({ url }) => url !== undefined)) {
      const isOurs = each.scope === scope
      const [other] = namingOthers(registry, place, isOurs ? 'wins' : 'scope', { [each.name]: each.url })
      const counts = !decided.has(each.scope) && (scope === undefined || (isOurs && wins))
      if (other !== undefined && counts) found.push({ ...other, scope: each.scope })
      decided.add(each.scope)
    }
  }
  return found
}

function inNpmrc(
  place: string,
  wins: boolean,
  values: Readonly<Record<string, string | undefined>>,
  prefixes: readonly string[],
): Registries {
  const settings = Object.entries(values).flatMap(([name, url]) => {
    const prefix = prefixes.find((each) => name.toLowerCase().startsWith(each))
    const found = prefix === undefined ? null : /^(?:(@.+):)?registry$/i.exec(name.slice(prefix.length))
    return found === null ? [] : [{ scope: found[1] ?? '', name, url }]
  })
  const main = settings.filter(({ scope }) => scope === '').map(({ name, url }) => [name, url])
  return { place, wins, main: Object.fromEntries(main), scopes: settings.filter(({ scope }) => scope !== '') }
}

/** Its lines are `KEY "VALUE"`. A flag among them counts as if it was typed. */
function inYarn1rc(path: string): Registries {
  const lines = [...textOf(path).matchAll(/^"?([^\s"#]+)"?\s+"?([^\s"]+)/gm)]
  const values = Object.fromEntries(lines.map(([, key, value]) => [key, value]))
  const flags = Object.entries(values).filter(([key]) => /^--(.+\.)?registry$/.test(key))
  return { ...inNpmrc(path, true, values, ['']), main: Object.fromEntries(flags) }
}

function inPnpmWorkspace(path: string): Registries {
  const read = (...at: string[]) => readYaml(textOf(path), at)
  const scopes = Object.entries(Object(read('registries')))
    .filter(([key]) => key.startsWith('@'))
    .map(([scope, url]) => ({ scope, name: `registries.${scope}`, url }))
  const main = { registry: read('registry'), 'registries.default': read('registries', 'default') }
  return { place: path, wins: true, main, scopes }
}

function inBunfig(path: string): Registries {
  const read = (key: string) => readToml(textOf(path), ['install', key])
  // An address, or a table with an address and a password.
  const urlOf = (value: unknown) => (typeof value === 'string' ? value : Object(value).url)
  const scopes = Object.entries(Object(read('scopes'))).map(([key, value]) => ({
    scope: key.replace(/^@?/, '@'),
    name: `install.scopes.${key}`,
    url: urlOf(value),
  }))
  return { place: path, wins: true, main: { 'install.registry': urlOf(read('registry')) }, scopes }
}

function inYarnrc(path: string, wins: boolean): Registries {
  const read = (key: string) => readYaml(textOf(path), [key])
  const scopes = Object.entries(Object(read('npmScopes'))).map(([key, table]) => ({
    scope: `@${key}`,
    name: `npmScopes.${key}`,
    url: Object(table).npmRegistryServer,
  }))
  return { place: path, wins, main: { npmRegistryServer: read('npmRegistryServer') }, scopes }
}

/** yarn reads the file of the project, those of all folders above it, and the user's. */
function yarnFilesOf({ project, home }: ToolPlace): string[] {
  const folders = [project, ...foldersBelow('', dirname(project)), home]
  return [...new Set(folders)].map((folder) => join(folder, '.yarnrc.yml'))
}

function inManifest({ project, workFolder, scope }: ToolPlace, registry: string): OtherSetting[] {
  return [...foldersBelow(project, workFolder), project].flatMap((folder) => {
    const path = join(folder, 'package.json')
    const { name, publishConfig } = Object(quietly(() => JSON.parse(textOf(path))))
    if (scope !== undefined && !String(name).startsWith(`${scope}/`)) return []
    return namingOthers(registry, path, 'publish', { 'publishConfig.registry': publishConfig?.registry })
  })
}
