import { cargoFiles } from '../../formats/cargo/cli/cargo-files.js'
import { MAVEN_TOOLS } from '../../formats/maven/cli/maven-files.js'
import { npmFiles, npmWorkspaceMembers, yarnFiles } from '../../formats/npm/cli/npm-files.js'
import { PYPI_TOOLS, uvWorkspaceMembers } from '../../formats/pypi/cli/pypi-files.js'
import { defined } from '../../model/assert.js'
import type { PackageManager } from '../../model/format.js'
import type { FileSetting } from './file-setting.js'
import type { OtherSetting, StaleLock } from './other-settings.js'
import type { SettingsFile } from './settings-file.js'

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
  'maven',
  'gradle',
  'sbt',
] as const
export type Tool = (typeof TOOLS)[number]

export interface ToolPlace {
  /** Address of the gateway, without a slash at the end. */
  readonly url: string
  /** `@acme`: only packages of this scope come from the registry. */
  readonly scope: string | undefined
  /** Folder of the project. */
  readonly project: string
  /** Where the command runs: the project, or a folder in it. */
  readonly workFolder: string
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
  /** Reads the other places in which the tool finds a registry. Call it after the files have changed. */
  otherSettings(): OtherSetting[]
  readonly staleLocks?: readonly StaleLock[]
  /** What the user has to know or do. */
  readonly notes?: readonly string[]
}

interface FormatSetup {
  readonly tools: readonly Tool[]
  /** Further tools whose token one of these takes in a registry without accounts. */
  readonly sharing?: readonly Tool[]
  readonly manifest: string
  /** Returns the patterns of the folders that read the settings of this one; undefined if it is no root of a workspace. */
  workspaceMembers(manifest: string, folder: string): readonly string[] | undefined
  files(place: ToolPlace, tool: Tool): ToolFiles
}

/** The formats whose tools have settings files. */
const SETUP_TABLE = {
  npm: {
    tools: ['npm', 'pnpm', 'yarn', 'bun', 'yarn1'],
    manifest: 'package.json',
    workspaceMembers: npmWorkspaceMembers,
    files: (place, tool) => (tool === 'yarn' ? yarnFiles(place) : npmFiles(tool, place)),
  },
  cargo: {
    tools: ['cargo'],
    manifest: 'Cargo.toml',
    // cargo reads the settings of all folders above.
    workspaceMembers: (text) => (/^\s*\[workspace[\].]/m.test(text) ? ['**'] : undefined),
    files: cargoFiles,
  },
  pypi: {
    tools: ['pip', 'uv', 'poetry', 'pdm', 'twine'],
    sharing: ['uv', 'poetry', 'twine'],
    manifest: 'pyproject.toml',
    workspaceMembers: uvWorkspaceMembers,
    files: (place, tool) => PYPI_TOOLS[tool as keyof typeof PYPI_TOOLS](place),
  },
  maven: {
    tools: ['maven', 'gradle', 'sbt'],
    sharing: ['maven', 'gradle', 'sbt'],
    // Their settings are the user's, so it does not matter where the project begins.
    manifest: 'pom.xml',
    workspaceMembers: () => undefined,
    files: (place, tool) => MAVEN_TOOLS[tool as keyof typeof MAVEN_TOOLS](place),
  },
} satisfies Partial<Record<PackageManager, FormatSetup>>

type SetupFormat = keyof typeof SETUP_TABLE

export const SETUPS: Readonly<Record<SetupFormat, FormatSetup>> = SETUP_TABLE

export function formatOfTool(tool: Tool): SetupFormat {
  const format = (Object.keys(SETUPS) as SetupFormat[]).find((id) => SETUPS[id].tools.includes(tool))
  return defined(format, `format of ${tool}`)
}

export function toolFiles(tool: Tool, place: ToolPlace): ToolFiles {
  return SETUPS[formatOfTool(tool)].files(place, tool)
}
