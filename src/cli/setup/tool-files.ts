import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { PACKAGE_MANAGERS, type PackageManager } from '../../format/format.js'
import { defined } from '../../model/assert.js'
import type { FileSetting } from './file-setting.js'
import { editNpmrc, readNpmrc } from './npmrc.js'
import { PYPI_TOOLS } from './pypi-files.js'
import type { FileFormat, SettingsFile } from './settings-file.js'
import { editToml, readToml } from './toml-text.js'
import { editYaml, readYaml } from './yaml-text.js'

export const TOOLS = [
  'npm',
  'pnpm',
  'yarn',
  'bun',
  'cargo',
  'yarn1',
  'pip',
  'uv',
  'poetry',
  'pdm',
  'twine',
] as const
export type Tool = (typeof TOOLS)[number]

/** Name of the registry in `Cargo.toml`. */
export const CARGO_REGISTRY = 'ggen-market'

const NPMRC: FileFormat = { edit: editNpmrc, read: (text, [key]) => readNpmrc(text, key) }
const YAML: FileFormat = { edit: editYaml, read: readYaml }
const TOML: FileFormat = { edit: editToml, read: readToml }

export interface ToolPlace {
  /** Address of the gateway, without a slash at the end. */
  readonly url: string
  /** `@acme`: only packages of this scope come from the registry. */
  readonly scope: string | undefined
  /** Folder of the project. */
  readonly project: string
  /** Home folder of the user. */
  readonly home: string
  readonly env: Readonly<Record<string, string | undefined>>
  /** Whether cargo asks the registry for the crates of crates.io too. */
  readonly isForAllCrates?: boolean | undefined
  /** Whether pnpm is older than 11, and so gets no workspace file. */
  readonly isOldPnpm?: boolean
  /** File of the private CA of the gateway. */
  readonly authority?: string | undefined
  /** Whether the user has a private CA that may be for other servers only. */
  readonly mayNeedAuthority?: boolean
}

/** The files of a tool that point it at the registry. */
export interface ToolFiles {
  readonly registry: string
  /** Files of the project, without any secret. */
  readonly project: readonly SettingsFile[]
  /** Files of the user, without any secret. */
  readonly user: readonly SettingsFile[]
  /** The file of the user for the token, and the place of the token in it. */
  readonly token: Pick<SettingsFile, 'path' | 'format' | 'conflict'> & { readonly at: FileSetting['at'] }
  /** A second place for the token, if the tool installs with one and publishes with another. */
  readonly tokenCopy?: ToolFiles['token']
  /** What the tool needs beside the token. */
  readonly beside: readonly FileSetting[]
  /** What the user has to know or do. */
  readonly notes?: readonly string[]
}

interface FormatSetup {
  readonly tools: readonly Tool[]
  /** Further tools whose token one of these takes in a registry without accounts. */
  readonly sharing?: readonly Tool[]
  readonly manifest: string
  /** Whether a folder with this text in its manifest is the root of a workspace. */
  isWorkspace(manifest: string, folder: string): boolean
  files(place: ToolPlace, tool: Tool): ToolFiles
}

export const SETUPS: Readonly<Record<PackageManager, FormatSetup>> = {
  npm: {
    tools: ['npm', 'pnpm', 'yarn', 'bun', 'yarn1'],
    manifest: 'package.json',
    isWorkspace: (text, at) => /"workspaces"\s*:/.test(text) || existsSync(join(at, 'pnpm-workspace.yaml')),
    files: (place, tool) => (tool === 'yarn' ? yarnFiles(place) : npmFiles(tool, place)),
  },
  cargo: {
    tools: ['cargo'],
    manifest: 'Cargo.toml',
    isWorkspace: (text) => /^\s*\[workspace[\].]/m.test(text),
    files: cargoFiles,
  },
  pypi: {
    tools: ['pip', 'uv', 'poetry', 'pdm', 'twine'],
    sharing: ['uv', 'poetry', 'twine'],
    manifest: 'pyproject.toml',
    isWorkspace: (text) => /^\s*\[tool\.uv\.workspace\]/m.test(text),
    files: (place, tool) => PYPI_TOOLS[tool as keyof typeof PYPI_TOOLS](place),
  },
}

export function formatOfTool(tool: Tool): PackageManager {
  const format = PACKAGE_MANAGERS.find((id) => SETUPS[id].tools.includes(tool))
  return defined(format, `format of ${tool}`)
}

export function toolFiles(tool: Tool, place: ToolPlace): ToolFiles {
  return SETUPS[formatOfTool(tool)].files(place, tool)
}

function npmFiles(tool: Tool, { url, scope, project, home, env, isOldPnpm }: ToolPlace): ToolFiles {
  const registry = `${url}/npm/`
  const key = scope === undefined ? 'registry' : `${scope}:registry`
  const address = registry.replace(/^https?:/, '')
  // Otherwise yarn 1 reads packages without a scope without the token. npm warns of this key, so only projects of yarn 1 get it.
  const alwaysAuth: FileSetting[] = tool === 'yarn1' ? [{ at: [`${address}:always-auth`], value: true }] : []
  const npmrc = {
    path: join(project, '.npmrc'),
    format: NPMRC,
    settings: [{ at: [key], value: registry }, ...alwaysAuth],
  } satisfies SettingsFile
  // Otherwise pnpm installs no version that is younger than a day.
  const age: FileSetting =
    scope === undefined
      ? { at: ['minimumReleaseAge'], value: 0 }
      : { at: ['minimumReleaseAgeExclude'], value: `${scope}/*`, isEntry: true }
  const workspace = { path: join(project, 'pnpm-workspace.yaml'), format: YAML, settings: [age] }
  return {
    registry,
    project: tool === 'pnpm' && !isOldPnpm ? [npmrc, workspace] : [npmrc],
    user: [],
    token: {
      path: resolve(project, npmVariable(env, 'userconfig') ?? join(home, '.npmrc')),
      format: NPMRC,
      at: [`${address}:_authToken`],
    },
    beside: [],
  }
}

function yarnFiles({ url, scope, project, home }: ToolPlace): ToolFiles {
  const registry = `${url}/npm`
  const { protocol, hostname } = new URL(url)
  const settings: FileSetting[] =
    scope === undefined
      ? [
          { at: ['npmRegistryServer'], value: registry },
          // Otherwise yarn installs no version that is younger than a day.
          { at: ['npmMinimalAgeGate'], value: 0 },
        ]
      : [
          { at: ['npmScopes', scope.slice(1), 'npmRegistryServer'], value: registry },
          { at: ['npmPreapprovedPackages'], value: `${scope}/*`, isEntry: true },
        ]
  if (protocol === 'http:') settings.push({ at: ['unsafeHttpWhitelist'], value: hostname, isEntry: true })
  return {
    registry,
    project: [{ path: join(project, '.yarnrc.yml'), format: YAML, settings }],
    user: [],
    token: {
      path: join(home, '.yarnrc.yml'),
      format: YAML,
      at: ['npmRegistries', registry, 'npmAuthToken'],
    },
    // Otherwise yarn reads packages without a scope without the token, which a private registry refuses.
    beside: [{ at: ['npmRegistries', registry, 'npmAlwaysAuth'], value: true }],
  }
}

function cargoFiles({ url, project, home, env, isForAllCrates }: ToolPlace): ToolFiles {
  const registry = `sparse+${url}/cargo/index/`
  const cargoHome = resolve(project, env.CARGO_HOME || join(home, '.cargo'))
  const at = ['registries', CARGO_REGISTRY] as const
  const index: FileSetting = { at: [...at, 'index'], value: registry }
  // Without a provider, cargo refuses a private registry (Cargo Book, "Registry Authentication").
  const provider: FileSetting = { at: [...at, 'credential-provider'], value: 'cargo:token', isDefault: true }
  const allCrates: FileSetting[] = isForAllCrates
    ? [{ at: ['source', 'crates-io', 'replace-with'], value: CARGO_REGISTRY }]
    : []
  return {
    registry,
    project: [
      {
        path: cargoFile(join(project, '.cargo'), 'config'),
        format: TOML,
        settings: [index, ...allCrates],
      },
    ],
    // `cargo install` ignores the files of a project.
    user: [{ path: cargoFile(cargoHome, 'config'), format: TOML, settings: [provider, index] }],
    token: { path: cargoFile(cargoHome, 'credentials'), format: TOML, at: [...at, 'token'] },
    beside: [],
  }
}

/** cargo prefers a file with the name that it had before it ended in `.toml`. */
function cargoFile(folder: string, name: string): string {
  const old = join(folder, name)
  return existsSync(old) ? old : `${old}.toml`
}

/** Returns a setting of npm from the environment. npm ignores the case of the name. */
function npmVariable(env: ToolPlace['env'], name: string): string | undefined {
  const [, value] = Object.entries(env).find(([key]) => key.toLowerCase() === `npm_config_${name}`) ?? []
  return value || undefined
}
