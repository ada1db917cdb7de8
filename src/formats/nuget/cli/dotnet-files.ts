import { basename, dirname, join } from 'node:path'
import { childrenOf, elementAt } from '../../../archive/xml-tree.js'
import type { FileSetting } from '../../../cli/setup/file-setting.js'
import { isSameAddress, type OtherSetting, textOf } from '../../../cli/setup/other-settings.js'
import type { FormatSetup, SetupProblem, ToolFiles, ToolPlace } from '../../../cli/setup/tool-files.js'
import { rootOf } from '../../../cli/setup/xml-settings.js'
import { NUGET } from '../model/nuget-format.js'
import {
  CONFIG_NAMES,
  type ConfigEntry,
  type ConfigFile,
  configIn,
  type DotnetSettings,
  entriesOfFolder,
  filesBelow,
  inheritedFiles,
  isFeed,
  isSameKey,
  mergedSettings,
  PUBLIC_SOURCE,
  userFolderOf,
} from './dotnet-settings.js'
import { entriesIn, NUGET_CONFIG } from './nuget-config.js'

/** The name of the source. */
const NAME = 'ggen-market'
const FEED = `${NUGET.basePath}/v3/index.json`
const LOGIN_FEED = `${NUGET.basePath}/login/v3/index.json`

/** The files of a project that can name sources. */
const WITH_SOURCES = /^nuget\.config$|\.(props|targets|[a-z]{2}proj)$/i
/** Properties of MSBuild that replace the sources of the settings, or add to them. */
const SOURCE_PROPERTY = /<(RestoreSources|RestoreAdditionalProjectSources)\b[^<>]*>([^<]*)/g

export const DOTNET_SETUP: FormatSetup = {
  tools: ['dotnet'],
  sharing: ['dotnet'],
  paths: [FEED, LOGIN_FEED, NUGET.basePath],
  needsUpstream: true,
  manifest: CONFIG_NAMES[0],
  // All projects below a folder read its settings.
  workspaceMembers: (_, folder) =>
    entriesOfFolder(folder).some(({ name }) => /^nuget\.config$|\.slnx?$/i.test(name)) ? ['**'] : undefined,
  files: dotnetFiles,
  async ask(run) {
    const quiet = {
      DOTNET_NOLOGO: '1',
      DOTNET_CLI_TELEMETRY_OPTOUT: '1',
      DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE: '1',
    }
    const list = await run(['dotnet', 'nuget', 'list', 'source', '--format', 'short'], quiet)
    // `E` marks a source that is enabled. A folder is no registry.
    return [...list.matchAll(/^E\w* (https?:\S+)/gm)].map(([, url = '']) => url)
  },
}

function dotnetFiles(place: ToolPlace): ToolFiles {
  const { url, project, authority, mayNeedAuthority } = place
  const path = configIn(project) ?? join(project, CONFIG_NAMES[0])
  const text = textOf(path)
  const written = NUGET_CONFIG.read(text, ['packageSources', NAME])
  // A project that needs restricted packages has chosen the other address by hand.
  const registry = url + (String(written).endsWith(LOGIN_FEED) ? LOGIN_FEED : FEED)

  const inherited = inheritedFiles(place)
  const before = mergedSettings([...inherited, { path, text }])
  const sources = sourceSettings({ path, text }, before, registry)
  const edited = sources.reduce((each, setting) => NUGET_CONFIG.edit(each, setting) ?? each, text)
  const after = mergedSettings([...inherited, { path, text: edited }])
  const settings: FileSetting[] = [
    ...sources,
    ...mappingSettings(after),
    { at: ['config', 'defaultPushSource'], value: NAME },
  ]

  // NuGet reads every file in this folder, beside the user's own.
  const own = join(userFolderOf(place), `config/${NAME}.config`)
  const credentials = ['packageSourceCredentials', NAME] as const
  return {
    registry,
    project: [{ path, format: NUGET_CONFIG, settings }],
    // The token belongs to the name of the source. This says which registry it is from.
    user: [{ path: own, format: NUGET_CONFIG, settings: [{ at: ['config', 'ggenMarketUrl'], value: url }] }],
    token: { path: own, format: NUGET_CONFIG, at: [...credentials, 'ClearTextPassword'] },
    beside: [{ at: [...credentials, 'Username'], value: 'token' }],
    otherSettings: () => [
      ...otherSources(settingsAt(place, path), registry),
      ...sourcesBelow(project, registry),
    ],
    problems: () => mappingProblems(settingsAt(place, path)),
    notes: [
      ...lossNotes(before, after, place),
      ...(authority || mayNeedAuthority
        ? [
            `.NET must trust the CA of the registry: add ${authority ?? 'it'} to those of your system. On Linux, SSL_CERT_FILE can name it too`,
          ]
        : []),
    ],
  }
}

/**
 * Makes the registry the only feed. A `<clear />` does that for everybody who builds the project, but it drops folders too. So beside a folder,
 * each feed is disabled by its name. In both ways, a feed stays that somebody has put after the registry.
 */
function sourceSettings(file: ConfigFile, before: DotnetSettings, registry: string): FileSetting[] {
  const source: FileSetting = { at: ['packageSources', NAME], value: registry }
  if (before.sources.every(isFeed)) return [{ ...source, isEntry: true }]
  const section = elementAt(rootOf(file.text), 'packageSources')
  const ownKeys = entriesIn(section).map(({ attributes }) => attributes.key ?? '')
  const position = ownKeys.findIndex((key) => isSameKey(key, NAME))
  const staying = position < 0 ? [] : ownKeys.slice(position)
  const feeds = new Set(before.sources.filter(isFeed).map(({ key }) => key))
  // Most other people who build the project inherit this one.
  if (childrenOf(section, 'clear').length === 0) feeds.add(PUBLIC_SOURCE)
  const disabled = [...feeds].filter((key) => key !== NAME && !staying.includes(key))
  return [
    source,
    ...disabled.map((key): FileSetting => ({ at: ['disabledPackageSources', key], value: 'true' })),
  ]
}

/** Gives the registry the patterns of the sources that are off. An entry replaces an inherited one, so it repeats those that it has. */
function mappingSettings(settings: DotnetSettings): FileSetting[] {
  const stranded = strandedMappings(settings)
  if (stranded.length === 0) return []
  const patterns = new Set([...ownPatterns(settings), ...stranded.flatMap((each) => each.patterns)])
  return [...patterns].map((value) => ({ at: ['packageSourceMapping', NAME], value, isEntry: true }))
}

function ownPatterns({ mapping }: DotnetSettings): readonly string[] {
  return mapping.find(({ key }) => isSameKey(key, NAME))?.patterns ?? []
}

/** Lists the mappings with a pattern that leads to no enabled source. Packages that fit it get the error NU1100. */
function strandedMappings({ mapping, sources }: DotnetSettings): DotnetSettings['mapping'] {
  const enabled = mapping.filter(({ key }) => sources.some((each) => isSameKey(each.key, key)))
  const served = new Set(enabled.flatMap(({ patterns }) => patterns.map((each) => each.toLowerCase())))
  return mapping.filter(({ patterns }) => patterns.some((each) => !served.has(each.toLowerCase())))
}

/** Says what the project no longer gets. */
function lossNotes(before: DotnetSettings, after: DotnetSettings, { hasUpstream }: ToolPlace): string[] {
  const dropped = before.sources.filter(({ key }) => !after.sources.some((each) => isSameKey(each.key, key)))
  const isPublic = ({ value }: ConfigEntry) => /^https?:\/\/(api|www)\.nuget\.org\//i.test(value)
  const notes = dropped
    .filter((each) => !isPublic(each))
    .map(
      ({ key, place }) =>
        `this project no longer uses the source ${key} of ${place}. An admin can add it as an upstream: ggen-market upstream add --help`,
    )
  for (const { key, patterns } of strandedMappings(after))
    notes.push(`packageSourceMapping now gives ${NAME} the patterns of ${key}: ${patterns.join(', ')}`)
  if (hasUpstream === true || after.sources.some(isPublic)) return notes
  const lost = after.hasAuditSources
    ? 'public packages are not found'
    : "public packages are not found, and NuGet's audit knows only the advisories that an admin has imported"
  const help = 'An admin adds one: ggen-market upstream add nuget-org'
  if (hasUpstream === false)
    notes.push(`warning: the registry has no upstream for NuGet, so ${lost}. ${help}`)
  else if (dropped.some(isPublic)) notes.push(`if the registry has no upstream for NuGet, ${lost}. ${help}`)
  return notes
}

function otherFeeds(sources: readonly ConfigEntry[], registry: string): OtherSetting[] {
  return sources
    .filter((each) => isFeed(each) && !isSameAddress(each.value, registry))
    .map(({ key, place }) => ({ place, name: `the source ${key}`, effect: 'adds' }))
}

/** Reads the file of the project, and those that it inherits. */
function settingsAt(place: ToolPlace, path: string): DotnetSettings {
  return mergedSettings([...inheritedFiles(place), { path, text: textOf(path) }])
}

function hasRegistry({ sources }: DotnetSettings): boolean {
  return sources.some(({ key }) => isSameKey(key, NAME))
}

function otherSources(settings: DotnetSettings, registry: string): OtherSetting[] {
  const disabling = settings.disabled.find(({ key }) => key === NAME)
  if (disabling !== undefined)
    return [{ place: disabling.place, name: 'disabledPackageSources', effect: 'wins' }]
  return hasRegistry(settings) ? otherFeeds(settings.sources, registry) : []
}

function mappingProblems(settings: DotnetSettings): SetupProblem[] {
  const [first] = settings.mapping
  if (first === undefined || !hasRegistry(settings)) return []
  const warnings = strandedMappings(settings).map(
    ({ key, place, patterns }) =>
      `packageSourceMapping in ${place} gives ${patterns.join(', ')} to the source ${key}, which is off. Those packages are not found: give the patterns to ${NAME}`,
  )
  if (warnings.length === 0 && ownPatterns(settings).length === 0)
    warnings.push(
      `packageSourceMapping in ${first.place} gives no pattern to ${NAME}, so dotnet never asks it`,
    )
  return warnings.map((warning) => ({ warning, failsCheck: true }))
}

/** Reads the settings of subfolders, and the files of MSBuild. `setup` changes neither. */
function sourcesBelow(project: string, registry: string): OtherSetting[] {
  return filesBelow(project, WITH_SOURCES).flatMap((place): OtherSetting[] => {
    if (basename(place).toLowerCase() === CONFIG_NAMES[0]) {
      if (dirname(place) === project) return []
      return otherFeeds(mergedSettings([{ path: place, text: textOf(place) }]).sources, registry)
    }
    const isOther = (value: string) => isFeed({ value }) && !isSameAddress(value, registry)
    return [...textOf(place).matchAll(SOURCE_PROPERTY)]
      .filter(([, , list = '']) => list.split(/[;\s]+/).some(isOther))
      .map(([, name]) => ({ place, name: `a feed in ${name}`, effect: 'adds' }))
  })
}
