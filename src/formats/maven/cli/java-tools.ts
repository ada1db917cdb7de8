// What the setups of Maven, Gradle and sbt have in common.
import type { FileSetting } from '../../../cli/setup/file-setting.js'
import { WHOLE_TEXT } from '../../../cli/setup/line-settings.js'
import { plainAddress, textOf } from '../../../cli/setup/other-settings.js'
import type { SettingsFile } from '../../../cli/setup/settings-file.js'
import type { SetupProblem, ToolPlace } from '../../../cli/setup/tool-files.js'
import { MAVEN_PRESETS } from '../client/maven-lines.js'
import { MAVEN } from '../model/maven-format.js'

/** The id of the registry in the settings of a tool, and the realm of its challenges. */
export const NAME = 'ggen-market'
export const USER = 'token'
export const HEAD = 'Written by `ggen-market setup`, which replaces this file.'

/** Other addresses of the repositories that `upstream add` knows by name. */
const ALIASES: Readonly<Record<string, string>> = {
  'repo1.maven.org/maven2': MAVEN_PRESETS.central.url,
  'maven.google.com': MAVEN_PRESETS.google.url,
}

export function registryOf({ url }: ToolPlace): string {
  return `${url}${MAVEN.basePath}/`
}

/** Returns a file that only `setup` writes. */
export function ownFile(path: string, text: string): SettingsFile {
  const setting: FileSetting = { at: ['text'], value: text }
  return { path, format: WHOLE_TEXT, settings: [setting] }
}

/** Finds those of {@link ownFile} that have another text. */
export function outdatedFiles(files: readonly SettingsFile[]): SetupProblem[] {
  return files
    .filter(({ path, settings }) => textOf(path) !== settings[0]?.value)
    .map(({ path }) => ({ warning: `${path} is missing or outdated. Run \`setup\` again`, failsCheck: true }))
}

/** Java has a list of CAs of its own. */
export function aboutAuthority({ authority, mayNeedAuthority }: ToolPlace): string[] {
  if (authority === undefined && !mayNeedAuthority) return []
  return [
    `Java must trust the CA of the registry: keytool -importcert -cacerts -alias ${NAME} -file ${authority ?? 'FILE'}`,
  ]
}

/**
 * Says which repositories builds lose, because the registry is asked in their place and has no upstream for them.
 * @param named the addresses in the project. Folders stay as they are
 */
export function lostRepositories({ url, upstreamUrls }: ToolPlace, named: readonly string[]): SetupProblem[] {
  if (upstreamUrls === undefined) return []
  const central = MAVEN_PRESETS.central
  const withoutUpstream = `the registry has no upstream for Maven, so all your projects lose public artifacts and plugins. An admin adds one: ggen-market upstream add ${central.name}`
  // Any upstream may be a mirror of Central.
  const served = new Set([central.url, ...upstreamUrls].map(comparable))
  const remote = named.filter((each) => /^https?:\/\//.test(each) && !each.startsWith(`${url}/`))
  const lost = new Map(remote.map((each) => [comparable(each), plainAddress(each)]))
  const warnings = [
    ...(upstreamUrls.length === 0 ? [withoutUpstream] : []),
    ...[...lost].filter(([key]) => !served.has(key)).map(([key, address]) => lossOf(key, address)),
  ]
  // The registry may host all that a build needs from there.
  return warnings.map((warning) => ({ warning, failsCheck: false }))
}

function lossOf(key: string, address: string): string {
  const preset = Object.values(MAVEN_PRESETS).find(({ url }) => comparable(url) === key)
  const words = preset?.name ?? `NAME ${address} --format maven`
  return `this project uses ${address}, which is no upstream of the registry. Unless its artifacts were imported, an admin adds it: ggen-market upstream add ${words}`
}

function comparable(address: string): string {
  const bare = plainAddress(address).replace(/^https?:\/\//, '')
  const alias = Object.hasOwn(ALIASES, bare) ? ALIASES[bare] : undefined
  return alias === undefined ? bare : comparable(alias)
}

/** Returns a build script without its comments. */
export function scriptAt(path: string): string {
  return textOf(path).replace(/^\s*\/\*[\s\S]*?\*\/|(?<=^|\s)\/\/.*/gm, '')
}
