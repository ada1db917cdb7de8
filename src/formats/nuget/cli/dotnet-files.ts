import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { childrenOf, elementAt, type XmlElement } from '../../../archive/xml-tree.js'
import type { FileSetting } from '../../../cli/setup/file-setting.js'
import { isSameAddress, type OtherSetting, textOf } from '../../../cli/setup/other-settings.js'
import type { FormatSetup, ToolFiles, ToolPlace } from '../../../cli/setup/tool-files.js'
import { rootOf } from '../../../cli/setup/xml-settings.js'
import { quietly } from '../../../model/quietly.js'
import { NUGET } from '../model/nuget-format.js'
import { entriesIn, NUGET_CONFIG, sourcesDroppedFor } from './nuget-config.js'

/** The name of the source. */
const NAME = 'ggen-market'
const FEED = `${NUGET.basePath}/v3/index.json`
const LOGIN_FEED = `${NUGET.basePath}/login/v3/index.json`
/** In the order in which NuGet looks for them. */
const CONFIG_NAMES = ['nuget.config', 'NuGet.config', 'NuGet.Config'] as const

export const DOTNET_SETUP: FormatSetup = {
  tools: ['dotnet'],
  sharing: ['dotnet'],
  paths: [FEED, LOGIN_FEED, NUGET.basePath],
  manifest: CONFIG_NAMES[0],
  // All projects below a folder read its settings.
  workspaceMembers: (_, folder) =>
    namesIn(folder).some((name) => /^nuget\.config$|\.slnx?$/i.test(name)) ? ['**'] : undefined,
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

function namesIn(folder: string): string[] {
  return quietly(() => readdirSync(folder)) ?? []
}

function dotnetFiles({ url, project, home, env, authority, mayNeedAuthority }: ToolPlace): ToolFiles {
  const path = join(project, CONFIG_NAMES.find((name) => namesIn(project).includes(name)) ?? CONFIG_NAMES[0])
  const before = NUGET_CONFIG.read(textOf(path), ['packageSources', NAME])
  // A project that needs restricted packages has chosen the other address by hand.
  const registry = url + (String(before).endsWith(LOGIN_FEED) ? LOGIN_FEED : FEED)
  const settings: FileSetting[] = [
    { at: ['packageSources', NAME], value: registry, isEntry: true },
    { at: ['config', 'defaultPushSource'], value: NAME },
  ]
  // NuGet reads every file in this folder, beside the user's own.
  const own = join(
    process.platform === 'win32' ? (env.APPDATA ?? home) : join(home, '.nuget'),
    `NuGet/config/${NAME}.config`,
  )
  const credentials = ['packageSourceCredentials', NAME] as const
  const conflict = mappingConflict(path)
  const dropped = conflict === undefined ? sourcesDroppedFor(textOf(path), NAME) : []
  return {
    registry,
    project: [{ path, format: NUGET_CONFIG, settings, conflict }],
    // The token belongs to the name of the source. This says which registry it is from.
    user: [{ path: own, format: NUGET_CONFIG, settings: [{ at: ['config', 'ggenMarketUrl'], value: url }] }],
    token: { path: own, format: NUGET_CONFIG, at: [...credentials, 'ClearTextPassword'] },
    beside: [{ at: [...credentials, 'Username'], value: 'token' }],
    otherSettings: () => otherSources(path, registry),
    notes: [
      ...dropped.map(noteAboutDropped),
      ...(authority || mayNeedAuthority
        ? [
            `.NET must trust the CA of the registry: add ${authority ?? 'it'} to those of your system. On Linux, SSL_CERT_FILE can name it too`,
          ]
        : []),
    ],
  }
}

function noteAboutDropped({ attributes: { key, value = '' } }: XmlElement): string {
  const help = isFeed(value)
    ? 'An admin can add it as an upstream: ggen-market upstream add --help'
    : 'Publish the packages of that folder, or move its line below the <clear />'
  return `this project no longer uses the source ${key}. ${help}`
}

/** Any other source is a folder. */
function isFeed(source: string): boolean {
  return /^https?:/i.test(source)
}

function sectionIn(path: string, name: string): XmlElement | undefined {
  return elementAt(rootOf(textOf(path)), name)
}

/** With a mapping, NuGet asks only the sources that it names. */
function mappingConflict(path: string): string | undefined {
  const mapped = childrenOf(sectionIn(path, 'packageSourceMapping'), 'packageSource')
  if (mapped.length === 0 || mapped.some(({ attributes }) => attributes.key === NAME)) return undefined
  return `its packageSourceMapping leaves out ${NAME}, so dotnet would find no package. Remove the mapping, or give its patterns to the key ${NAME}`
}

function otherSources(place: string, registry: string): OtherSetting[] {
  const entries = (section: string) =>
    entriesIn(sectionIn(place, section)).map(({ attributes }) => attributes)
  const settings = entries('packageSources')
    .filter(({ value = '' }) => isFeed(value) && !isSameAddress(value, registry))
    .map(({ key }): OtherSetting => ({ place, name: `the source ${key}`, effect: 'adds' }))
  // NuGet does not read the value of such an entry.
  if (entries('disabledPackageSources').some(({ key }) => key === NAME))
    settings.push({ place, name: 'disabledPackageSources', effect: 'wins' })
  if (mappingConflict(place) !== undefined)
    settings.push({ place, name: `a packageSourceMapping without ${NAME}`, effect: 'adds' })
  return settings
}
