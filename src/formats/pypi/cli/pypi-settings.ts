// The places beside those of `setup` in which Python's tools find an index.
import { readdirSync } from 'node:fs'
import { delimiter, dirname, join, resolve } from 'node:path'
import {
  ENVIRONMENT,
  isSameAddress,
  namingOthers,
  type OtherSetting,
  otherTokens,
  textOf,
  variablesOf,
} from '../../../cli/setup/other-settings.js'
import { readToml } from '../../../cli/setup/toml-text.js'
import type { ToolPlace } from '../../../cli/setup/tool-files.js'
import { quietly } from '../../../model/quietly.js'
import { isTable, type Table } from '../../../model/table.js'
import { readIni } from './ini-text.js'

/** The sections of `pip.conf` for commands that fetch packages. */
export const PIP_COMMANDS = ['install', 'download', 'wheel', 'lock'] as const

/** @param written the file that `setup` changes */
export function otherPipSettings(place: ToolPlace, registry: string, written: string): OtherSetting[] {
  const { home, env } = place
  // pip leaves out the user's files if this variable names one.
  const older = env.PIP_CONFIG_FILE ? [] : [join(home, '.pip/pip.conf')]
  const ofEnvironment = env.VIRTUAL_ENV ? [join(env.VIRTUAL_ENV, 'pip.conf')] : []
  const paths = [
    ...systemFiles(place, 'pip/pip.conf'),
    '/etc/pip.conf',
    '/Library/Application Support/pip/pip.conf',
    ...older,
    written,
    ...ofEnvironment,
  ]
  const inFile = (path: string) => {
    const text = textOf(path)
    const values = (sections: readonly string[], key: string) =>
      sections.flatMap((section) => readIni(text, [section, key])?.split(/\s+/) ?? [])
    // The section of a command wins over `global` in every file, and the file of a virtual environment over the user's.
    const winning = ofEnvironment.includes(path) ? ['global', 'install'] : ['install']
    return [
      ...namingOthers(registry, path, 'wins', { 'index-url': values(winning, 'index-url') }),
      ...namingOthers(registry, path, 'adds', {
        'extra-index-url': values(['global', ...PIP_COMMANDS], 'extra-index-url'),
        'find-links': values(['global', ...PIP_COMMANDS], 'find-links').filter(isRemote),
        'index-url for another command': values(PIP_COMMANDS.slice(1), 'index-url'),
      }),
    ]
  }
  const isOff = env.PIP_CONFIG_FILE === '/dev/null'
  return [
    ...[...new Set(paths)].flatMap(inFile),
    ...(isOff ? [{ place: ENVIRONMENT, name: 'PIP_CONFIG_FILE', effect: 'wins' } as const] : []),
    ...namingOthers(registry, ENVIRONMENT, 'wins', variablesOf(env, 'PIP_INDEX_URL', 'PIP_NO_INDEX')),
    ...namingOthers(registry, ENVIRONMENT, 'adds', {
      PIP_EXTRA_INDEX_URL: env.PIP_EXTRA_INDEX_URL?.split(/\s+/),
      PIP_FIND_LINKS: env.PIP_FIND_LINKS?.split(/\s+/).filter(isRemote),
    }),
    ...inRequirements(place, registry),
  ]
}

/** @param written the file that `setup` changes, and the keys of uv's table in it */
export function otherUvSettings(
  place: ToolPlace,
  registry: string,
  written: { readonly path: string; readonly table: readonly string[] },
): OtherSetting[] {
  const { home, env } = place
  const inFile = (path: string, table: readonly string[]) => {
    const read = (...keys: string[]) => readToml(textOf(path), [...table, ...keys])
    // The project's default index wins over those of the user and the system.
    const isAsked = (index: Table) => index.explicit !== true && index.default !== true
    return [
      ...otherIndexes(registry, path, read('index'), isAsked),
      ...namingOthers(registry, path, 'adds', {
        'extra-index-url': read('extra-index-url'),
        'find-links': [read('find-links')].flat().filter(isRemote),
        'pip.extra-index-url': read('pip', 'extra-index-url'),
      }),
    ]
  }
  const ofUser = join(env.XDG_CONFIG_HOME || join(home, '.config'), 'uv/uv.toml')
  const outside = [ofUser, ...systemFiles(place, 'uv/uv.toml'), '/etc/uv/uv.toml']
  const named = env.UV_CONFIG_FILE && resolve(place.project, env.UV_CONFIG_FILE)
  return [
    ...inFile(written.path, written.table),
    ...outside.flatMap((path) => inFile(path, [])),
    ...namingOthers(registry, ENVIRONMENT, 'wins', {
      ...variablesOf(env, 'UV_INDEX_URL', 'UV_NO_CONFIG'),
      UV_DEFAULT_INDEX: env.UV_DEFAULT_INDEX?.replace(/^[\w.-]+=/, ''),
      UV_CONFIG_FILE: named === written.path ? undefined : named,
    }),
    ...namingOthers(registry, ENVIRONMENT, 'adds', variablesOf(env, 'UV_INDEX', 'UV_EXTRA_INDEX_URL')),
    ...namingOthers(`${place.url}/pypi/`, ENVIRONMENT, 'publish', variablesOf(env, 'UV_PUBLISH_URL')),
    ...namingOthers(registry, ENVIRONMENT, 'adds', {
      UV_FIND_LINKS: env.UV_FIND_LINKS?.split(',').filter(isRemote),
    }),
    ...otherTokens(variablesOf(env, 'UV_PUBLISH_TOKEN', 'UV_PUBLISH_PASSWORD')),
    ...inRequirements(place, registry),
  ]
}

/**
 * Returns the other indexes in a list of tables.
 * @param isAsked whether any package may come from one, and not only those that name it
 */
export function otherIndexes(
  registry: string,
  place: string,
  list: unknown,
  isAsked: (index: Table) => boolean,
): OtherSetting[] {
  return (Array.isArray(list) ? list.filter(isTable) : [])
    .filter((index) => isAsked(index) && !isSameAddress(String(index.url), registry))
    .map(({ name }) => (name === undefined ? 'an index without a name' : `the index ${name}`))
    .map((name) => ({ place, name, effect: 'adds' }))
}

/** An option in such a file counts whenever the file is installed. */
function inRequirements({ project }: ToolPlace, registry: string): OtherSetting[] {
  const filesIn = (folder: string, pattern: RegExp) =>
    (quietly(() => readdirSync(folder)) ?? [])
      .filter((name) => pattern.test(name))
      .map((name) => join(folder, name))
  // The set grows while it is read.
  const paths = new Set([
    ...filesIn(project, /(requirements|constraints).*\.(txt|in)$/),
    ...filesIn(join(project, 'requirements'), /\.(txt|in)$/),
  ])
  const found: OtherSetting[] = []
  for (const path of paths)
    for (const [, option = '', value = ''] of textOf(path).matchAll(/^\s*(--[\w-]+|-\w)[ \t=]*(\S+)/gm)) {
      if (/^(-r|-c|--requirement|--constraint)$/.test(option)) paths.add(resolve(dirname(path), value))
      if (/^(-i|--index-url|--extra-index-url)$/.test(option))
        found.push(...namingOthers(registry, path, 'adds', { [option]: value }))
    }
  return found
}

function systemFiles({ env }: ToolPlace, name: string): string[] {
  return (env.XDG_CONFIG_DIRS || '/etc/xdg').split(delimiter).map((folder) => join(folder, name))
}

/** A folder with wheels is the user's own. */
function isRemote(link: unknown): boolean {
  return typeof link === 'string' && /^https?:/.test(link)
}
