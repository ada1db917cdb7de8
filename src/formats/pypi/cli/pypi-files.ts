import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { FileSetting } from '../../../cli/setup/file-setting.js'
import { NETRC, readNetrc } from '../../../cli/setup/netrc.js'
import {
  ENVIRONMENT,
  isSameAddress,
  namingOthers,
  otherTokens,
  passwordConflict,
  type StaleLock,
  textOf,
  variablesOf,
} from '../../../cli/setup/other-settings.js'
import type { FileFormat } from '../../../cli/setup/settings-file.js'
import { editToml, readToml } from '../../../cli/setup/toml-text.js'
import type { ToolFiles, ToolPlace } from '../../../cli/setup/tool-files.js'
import { isOpenUrl } from '../../../model/address.js'
import { isTable } from '../../../model/table.js'
import { looksLikeToken } from '../../../trust/token-text.js'
import { editIni, readIni } from './ini-text.js'
import { otherIndexes, otherPipSettings, otherUvSettings, PIP_COMMANDS } from './pypi-settings.js'

/** Name of the registry in the settings of uv, poetry, pdm and twine. */
const NAME = 'ggen-market'
const USER = '__token__'

const INI: FileFormat = { edit: editIni, read: readIni, forbidsMark: true }
const TOML: FileFormat = { edit: editToml, read: readToml, forbidsMark: true }

/** Returns the files of each tool for Python. */
export const PYPI_TOOLS = {
  pip: pipFiles,
  uv: uvFiles,
  poetry: poetryFiles,
  pdm: pdmFiles,
  twine: twineFiles,
}

/** pip reads no file of a project. */
function pipFiles(place: ToolPlace): ToolFiles {
  const { url, project, home, env, authority } = place
  const registry = `${url}/pypi/simple/`
  const library = join(home, 'Library/Application Support/pip')
  const folder = process.platform === 'darwin' && existsSync(library) ? library : configFolder(place, 'pip')
  const named = env.PIP_CONFIG_FILE?.replace(/^\/dev\/null$/, '')
  const path = resolve(project, named || join(folder, 'pip.conf'))
  const settings: FileSetting[] = [{ at: ['global', 'index-url'], value: registry }]
  if (authority !== undefined) settings.push({ at: ['global', 'cert'], value: authority })
  // Otherwise pip ignores an index without TLS.
  if (isOpenUrl(url))
    settings.push({ at: ['global', 'trusted-host'], value: new URL(url).host, isEntry: true })
  const text = textOf(path)
  for (const section of PIP_COMMANDS)
    if (readIni(text, [section, 'index-url']) !== undefined)
      settings.push({ at: [section, 'index-url'], value: registry })
  return {
    registry,
    project: [],
    user: [{ path, format: INI, settings }],
    ...netrcToken(place),
    isTokenForHost: true,
    otherSettings: () => otherPipSettings(place, registry, path),
    notes: aboutAuthority(place),
  }
}

function uvFiles(place: ToolPlace): ToolFiles {
  const { url, project, authority } = place
  const registry = `${url}/pypi/simple/`
  // uv ignores its settings in `pyproject.toml` if there is a `uv.toml`.
  const isAlone = existsSync(join(project, 'uv.toml')) || !existsSync(join(project, 'pyproject.toml'))
  const path = join(project, isAlone ? 'uv.toml' : 'pyproject.toml')
  const at = (...keys: FileSetting['at']): FileSetting['at'] => (isAlone ? keys : ['tool', 'uv', ...keys])
  const settings: FileSetting[] = [
    // Otherwise `uv publish` uploads to PyPI.
    { at: at('publish-url'), value: `${url}/pypi/` },
    { at: at('index', NAME, 'url'), value: registry, listAt: at('index') },
    { at: at('index', NAME, 'publish-url'), value: `${url}/pypi/`, listAt: at('index') },
    { at: at('index', NAME, 'default'), value: true, listAt: at('index') },
  ]
  const text = textOf(path)
  const indexes = readToml(text, at('index'))
  // uv refuses two default indexes, and would prefer any other index to the default one.
  const defaults = (Array.isArray(indexes) ? indexes.filter(isTable) : [])
    .filter((each) => each.default === true && each.name !== NAME)
    .map(({ name }) => name)
  const named = defaults.filter((name) => typeof name === 'string')
  for (const name of named)
    settings.push(
      { at: at('index', name, 'default'), value: false, listAt: at('index') },
      { at: at('index', name, 'explicit'), value: true, listAt: at('index') },
    )
  const publishesHere = isSameAddress(String(readToml(text, at('publish-url'))), `${url}/pypi/`)
  const passwords = publishesHere ? {} : variablesOf(place.env, 'UV_PUBLISH_TOKEN', 'UV_PUBLISH_PASSWORD')
  const conflict =
    named.length < defaults.length
      ? 'it has a default index without a name. Remove that'
      : passwordConflict('uv', passwords, 'Unset it')
  const trust = `uv has no setting for a private CA: set SSL_CERT_FILE=${authority ?? 'FILE'}`
  return {
    registry,
    project: [{ path, format: TOML, settings, conflict }],
    user: [],
    ...netrcToken(place),
    otherSettings: () => otherUvSettings(place, registry, { path, table: isAlone ? [] : ['tool', 'uv'] }),
    staleLocks: staleLock(
      join(project, 'uv.lock'),
      'uv lock',
      (lock) => /\bregistry = "/.test(lock) && !lock.includes(url),
    ),
    notes: [
      ...named.map(
        (name) => `the index ${name} was the default. Now uv asks it only for packages that name it`,
      ),
      ...(authority || place.mayNeedAuthority ? [trust] : []),
    ],
  }
}

function poetryFiles(place: ToolPlace): ToolFiles {
  const { url, project, env, authority } = place
  const registry = `${url}/pypi/simple/`
  const folder = resolve(project, env.POETRY_CONFIG_DIR || platformFolder(place, 'pypoetry'))
  const path = join(project, 'pyproject.toml')
  const listAt = ['tool', 'poetry', 'source'] as const
  // A primary source takes the place of PyPI.
  const source: FileSetting[] = [
    { at: [...listAt, NAME, 'url'], value: registry, listAt },
    { at: [...listAt, NAME, 'priority'], value: 'primary', listAt },
  ]
  // poetry sends the token to the host that this file names, whatever a cloned project calls by the same name.
  const settings: FileSetting[] = [{ at: ['repositories', NAME, 'url'], value: `${url}/pypi/` }]
  if (authority !== undefined) settings.push({ at: ['certificates', NAME, 'cert'], value: authority })
  return {
    registry,
    project: [{ path, format: TOML, settings: source }],
    user: [{ path: join(folder, 'config.toml'), format: TOML, settings }],
    token: { path: join(folder, 'auth.toml'), format: TOML, at: ['http-basic', NAME, 'password'] },
    beside: [{ at: ['http-basic', NAME, 'username'], value: USER }],
    otherSettings: () => [
      ...otherIndexes(registry, path, readToml(textOf(path), listAt), (each) => each.priority !== 'explicit'),
      ...namingOthers(
        `${url}/pypi/`,
        ENVIRONMENT,
        'publish',
        variablesOf(env, 'POETRY_REPOSITORIES_GGEN_MARKET_URL'),
      ),
      ...namingOthers(`${url}/pypi/`, join(project, 'poetry.toml'), 'publish', {
        [`the repository ${NAME}`]: readToml(textOf(join(project, 'poetry.toml')), [
          'repositories',
          NAME,
          'url',
        ]),
      }),
    ],
    staleLocks: staleLock(
      join(project, 'poetry.lock'),
      'poetry lock',
      (lock) => lock.includes('[[package]]') && !lock.includes(url),
    ),
    notes: [
      ...aboutAuthority(place),
      `publish with \`poetry publish -r ${NAME}\`: without -r, poetry uploads to PyPI`,
    ],
  }
}

function pdmFiles(place: ToolPlace): ToolFiles {
  const { url, project, env, authority } = place
  const registry = `${url}/pypi/simple/`
  const path = join(project, 'pyproject.toml')
  const listAt = ['tool', 'pdm', 'source'] as const
  // Only a source of this name takes the place of PyPI.
  const source: FileSetting[] = [
    { at: [...listAt, 'pypi', 'url'], value: registry, listAt },
    // Otherwise pdm ignores an index without TLS.
    { at: [...listAt, 'pypi', 'verify_ssl'], value: !isOpenUrl(url), listAt },
  ]
  const own = resolve(project, env.PDM_CONFIG_FILE || join(platformFolder(place, 'pdm'), 'config.toml'))
  const settings: FileSetting[] = [{ at: ['repository', NAME, 'url'], value: `${url}/pypi/` }]
  const settingsFiles = [own, join(project, 'pdm.toml')]
  const indexesIn = (file: string) =>
    Object.entries(Object(readToml(textOf(file), ['pypi'])))
      .map(([name, index]) => ({ ...Object(index), name }))
      .filter(({ url }) => url !== undefined)
  const trust = `for a private CA, pdm needs REQUESTS_CA_BUNDLE=${authority ?? 'FILE'}`
  const isMoved = !isSameAddress(String(readToml(textOf(path), [...listAt, 'pypi', 'url'])), registry)
  // pdm sends the password for the name `pypi` to whatever address that source has.
  const passwords = {
    [`the source pypi in ${path}`]: readToml(textOf(path), [...listAt, 'pypi', 'password']),
    ...Object.fromEntries(
      settingsFiles.map((file) => [`pypi.password in ${file}`, readToml(textOf(file), ['pypi', 'password'])]),
    ),
    PDM_PYPI_PASSWORD: env.PDM_PYPI_PASSWORD,
  }
  const conflict = isMoved ? passwordConflict('pdm', passwords, 'Remove it, with its user name') : undefined
  return {
    registry,
    project: [{ path, format: TOML, settings: source, conflict }],
    user: [{ path: own, format: TOML, settings }],
    // pdm would send a password in its settings to any source of the same name. But `pdm publish` reads no `.netrc`.
    ...netrcToken(place),
    tokenCopy: { path: own, format: TOML, at: ['repository', NAME, 'password'] },
    otherSettings: () => [
      ...otherIndexes(registry, path, readToml(textOf(path), listAt), ({ name }) => name !== 'pypi'),
      ...otherTokens(variablesOf(env, 'PDM_PYPI_PASSWORD', 'PDM_PUBLISH_PASSWORD')),
      ...settingsFiles.flatMap((file) => otherIndexes(registry, file, indexesIn(file), () => true)),
    ],
    staleLocks: staleLock(join(project, 'pdm.lock'), 'pdm lock --update-reuse', () => isMoved),
    notes: [
      ...(authority || place.mayNeedAuthority ? [trust] : []),
      `publish with \`pdm publish -r ${NAME}\`: without -r, pdm uploads to PyPI`,
    ],
  }
}

function twineFiles(place: ToolPlace): ToolFiles {
  const { url, home, env, authority } = place
  const registry = `${url}/pypi/`
  const path = join(home, '.pypirc')
  const settings: FileSetting[] = [
    // What twine assumes without a list.
    { at: ['distutils', 'index-servers'], value: 'pypi testpypi', isDefault: true },
    { at: ['distutils', 'index-servers'], value: NAME, isEntry: true },
    { at: [NAME, 'repository'], value: registry },
  ]
  if (authority !== undefined) settings.push({ at: [NAME, 'ca_cert'], value: authority })
  const isMoved = !isSameAddress(readIni(textOf(path), [NAME, 'repository']) ?? '', registry)
  const conflict = isMoved
    ? passwordConflict('twine', variablesOf(env, 'TWINE_PASSWORD'), 'Unset it')
    : undefined
  return {
    registry,
    project: [],
    user: [{ path, format: INI, settings, conflict }],
    token: { conflict, path, format: INI, at: [NAME, 'password'] },
    beside: [{ at: [NAME, 'username'], value: USER }],
    otherSettings: () => [
      ...namingOthers(registry, ENVIRONMENT, 'wins', variablesOf(env, 'TWINE_REPOSITORY_URL')),
      ...otherTokens(variablesOf(env, 'TWINE_PASSWORD')),
    ],
    notes: [
      ...aboutAuthority(place),
      `publish with \`twine upload -r ${NAME} dist/*\`: without -r, twine uploads to PyPI`,
    ],
  }
}

/** Not in the address of the index: tools such as pip-compile copy that into files of the project. */
function netrcToken({ url, project, home, env }: ToolPlace): Pick<ToolFiles, 'token' | 'beside'> {
  const host = new URL(url).hostname.replace(/^\[|\]$/g, '')
  const path = resolve(project, env.NETRC || join(home, '.netrc'))
  const old = readNetrc(textOf(path), [host, USER])
  // A host has one login, whatever its port.
  const conflict =
    old === undefined || looksLikeToken(old)
      ? undefined
      : `it has the password of another service for ${host}. Remove that, or give the registry a name of its own`
  return { token: { path, format: NETRC, at: [host, USER], conflict }, beside: [] }
}

function configFolder({ home, env }: ToolPlace, tool: string): string {
  return join((process.platform !== 'darwin' && env.XDG_CONFIG_HOME) || join(home, '.config'), tool)
}

/** Where the library platformdirs puts the settings of a tool. */
function platformFolder(place: ToolPlace, tool: string): string {
  return process.platform === 'darwin'
    ? join(place.home, 'Library/Application Support', tool)
    : configFolder(place, tool)
}

function staleLock(path: string, command: string, isStale: (text: string) => boolean): StaleLock[] {
  const text = textOf(path)
  return text !== '' && isStale(text) ? [{ path, command }] : []
}

function aboutAuthority({ mayNeedAuthority }: ToolPlace): string[] {
  return mayNeedAuthority ? ['if the registry has a private CA, repeat this with --ca FILE'] : []
}

export function uvWorkspaceMembers(manifest: string): string[] | undefined {
  const workspace = readToml(manifest.replace(/^\ufeff/, ''), ['tool', 'uv', 'workspace'])
  if (!isTable(workspace)) return undefined
  const patterns = (key: string) => [workspace[key] ?? []].flat().map(String)
  return [...patterns('members'), ...patterns('exclude').map((each) => `!${each}`)]
}
