// What NuGet makes of all its settings files together: https://learn.microsoft.com/nuget/consume-packages/configuring-nuget-behavior.
import { type Dirent, readdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { childrenOf, elementAt, type XmlElement } from '../../../archive/xml-tree.js'
import { textOf } from '../../../cli/setup/other-settings.js'
import type { ToolPlace } from '../../../cli/setup/tool-files.js'
import { rootOf } from '../../../cli/setup/xml-settings.js'
import { quietly } from '../../../model/quietly.js'
import { entriesIn, patternsIn } from './nuget-config.js'

/** The names of a settings file, in the order in which NuGet looks for them. */
export const CONFIG_NAMES = ['nuget.config', 'NuGet.config', 'NuGet.Config'] as const

export const PUBLIC_SOURCE = 'nuget.org'

/** dotnet writes this for a user who has no settings yet. */
const FIRST_SETTINGS = `<configuration><packageSources><add key="${PUBLIC_SOURCE}" value="https://api.nuget.org/v3/index.json" /></packageSources></configuration>`

/** So many folders of a project are searched for settings, the highest first. */
export const SEARCHED_FOLDERS_MAX = 2_000
const SKIPPED_FOLDER = /^(\..*|bin|obj|node_modules)$/

export interface ConfigFile {
  readonly path: string
  readonly text: string
}

/** An entry of a section, and the file that has it. */
export interface ConfigEntry {
  readonly key: string
  readonly value: string
  readonly place: string
}

export interface DotnetSettings {
  /** The sources that are not disabled. */
  readonly sources: readonly ConfigEntry[]
  readonly disabled: readonly ConfigEntry[]
  /** The patterns of ids for each source. If there are any, NuGet asks only the sources that they name. */
  readonly mapping: readonly (ConfigEntry & { readonly patterns: readonly string[] })[]
  readonly hasAuditSources: boolean
}

/** Any other source is a folder. */
export function isFeed({ value }: Pick<ConfigEntry, 'value'>): boolean {
  return /^https?:/i.test(value)
}

export function isSameKey(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase()
}

export function entriesOfFolder(folder: string): Dirent[] {
  return quietly(() => readdirSync(folder, { withFileTypes: true })) ?? []
}

/** Returns the settings file of a folder; undefined if it has none. */
export function configIn(folder: string): string | undefined {
  const names = entriesOfFolder(folder).map(({ name }) => name)
  const name = CONFIG_NAMES.find((each) => names.includes(each))
  return name && join(folder, name)
}

/** Returns the folder of the user's own settings. */
export function userFolderOf({ home, env }: Pick<ToolPlace, 'home' | 'env'>): string {
  return join(process.platform === 'win32' ? (env.APPDATA ?? home) : join(home, '.nuget'), 'NuGet')
}

/** Reads the files that count for a project beside its own, the farthest first. */
export function inheritedFiles(place: Pick<ToolPlace, 'project' | 'home' | 'env'>): ConfigFile[] {
  const read = (path: string): ConfigFile => ({ path, text: textOf(path) })
  const above: string[] = []
  for (let folder = place.project; folder !== dirname(folder); folder = dirname(folder))
    above.unshift(dirname(folder))
  const user = read(join(userFolderOf(place), 'NuGet.Config'))
  const additional = join(userFolderOf(place), 'config')
  return [
    ...entriesOfFolder(additional)
      .filter(({ name }) => /\.config$/i.test(name))
      .map(({ name }) => read(join(additional, name))),
    { ...user, text: user.text || FIRST_SETTINGS },
    ...above.flatMap((folder) => configIn(folder) ?? []).map(read),
  ]
}

/** Lists the files in and below a folder whose names fit. */
export function filesBelow(top: string, names: RegExp): string[] {
  const folders = [top]
  const files: string[] = []
  for (const folder of folders)
    for (const entry of entriesOfFolder(folder)) {
      const path = join(folder, entry.name)
      if (!entry.isDirectory()) {
        if (names.test(entry.name)) files.push(path)
      } else if (!SKIPPED_FOLDER.test(entry.name) && folders.length < SEARCHED_FOLDERS_MAX) folders.push(path)
    }
  return files
}

/** @param files the farthest from the project first */
export function mergedSettings(files: readonly ConfigFile[]): DotnetSettings {
  const roots = files.map(({ path, text }) => ({ place: path, root: rootOf(text) }))
  const section = (name: string, entryName = 'add') => {
    const byKey = new Map<string, ConfigEntry & { readonly element: XmlElement }>()
    for (const { place, root } of roots) {
      const found = elementAt(root, name)
      if (childrenOf(found, 'clear').length > 0) byKey.clear()
      for (const element of entriesIn(found, entryName)) {
        const { key = '', value = '' } = element.attributes
        byKey.set(key.toLowerCase(), { key, value, place, element })
      }
    }
    return [...byKey.values()]
  }
  // NuGet does not read the value of such an entry.
  const disabled = section('disabledPackageSources')
  return {
    sources: section('packageSources').filter(({ key }) => !disabled.some((each) => each.key === key)),
    disabled,
    mapping: section('packageSourceMapping', 'packageSource').map((each) => ({
      ...each,
      patterns: patternsIn(each.element),
    })),
    hasAuditSources: section('auditSources').length > 0,
  }
}
