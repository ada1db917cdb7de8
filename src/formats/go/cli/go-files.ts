import { join } from 'node:path'
import { minimatch } from 'minimatch'
import type { FileSetting } from '../../../cli/setup/file-setting.js'
import { PROPERTIES } from '../../../cli/setup/line-settings.js'
import { NETRC } from '../../../cli/setup/netrc.js'
import { ENVIRONMENT, namingOthers, textOf, variablesOf } from '../../../cli/setup/other-settings.js'
import type { FormatSetup, ToolFiles, ToolPlace } from '../../../cli/setup/tool-files.js'
import { GO } from '../model/go-format.js'
import { parentPaths } from '../model/module-path.js'

const USER = 'token'
const NO_TOKEN =
  'Go sends none to an address without https, not even to this machine. It can read only what is open to everybody. For private modules, put the registry behind TLS: docs/team.md'

export const GO_SETUP: FormatSetup = {
  tools: ['go'],
  sharing: ['go'],
  paths: [GO.basePath],
  needsOwnNames: true,
  needsUpstream: true,
  manifest: 'go.mod',
  workspaceMembers: () => undefined,
  files: goFiles,
  // Go would otherwise download the toolchain that a project names.
  ask: async (run) =>
    (await run(['go', 'env', 'GOPROXY'], { GOTOOLCHAIN: 'local' }))
      .trim()
      .split(/[,|]/)
      .filter((each) => each !== 'off'),
}

/** Go has no settings for one project. */
function goFiles(place: ToolPlace): ToolFiles {
  const { url, home, env } = place
  const registry = `${url}${GO.basePath}`
  const path = settingsPath(place)
  const saved = (key: string) => String(PROPERTIES.read(textOf(path), [key]) ?? '')
  const patternsIn = (key: string) =>
    (env[key] || saved(key) || env.GOPRIVATE || saved('GOPRIVATE')).split(',').filter(Boolean)

  const own = ownPaths(place.ownNames ?? [])
  const unchecked = patternsIn('GONOSUMDB')
  const missing = own.filter((each) => !matchesAny(unchecked, each))
  const settings: FileSetting[] = [{ at: ['GOPROXY'], value: registry }]
  const allUnchecked = [...unchecked, ...missing].join(',')
  if (missing.length > 0) settings.push({ at: ['GONOSUMDB'], value: allUnchecked })
  const direct = patternsIn('GONOPROXY').filter((pattern) =>
    own.some((each) => matchesAny([pattern], each) || matchesAny([each], pattern)),
  )

  return {
    registry,
    project: [],
    user: [{ path, format: PROPERTIES, settings }],
    // Go matches the port too.
    token: { path: env.NETRC || join(home, '.netrc'), format: NETRC, at: [new URL(url).host, USER] },
    isTokenForHost: true,
    withoutToken: url.startsWith('https:') ? undefined : NO_TOKEN,
    beside: [],
    otherSettings: () => namingOthers(registry, ENVIRONMENT, 'wins', variablesOf(env, 'GOPROXY')),
    notes: [
      place.ownNames === undefined &&
        'the registry did not say which modules are its own. Name their prefix: go env -w GONOSUMDB=example.com/acme',
      env.GONOSUMDB && missing.length > 0 && `GONOSUMDB in your environment wins. Set it to ${allUnchecked}`,
      direct.length > 0 &&
        `GOPRIVATE or GONOPROXY lets Go fetch ${direct.join(', ')} from the repository, and not from this registry. To change that: go env -w GONOPROXY=none`,
      (place.authority ?? place.mayNeedAuthority) &&
        `Go must trust the CA of the registry: add ${place.authority ?? 'it'} to those of your system. On Linux, SSL_CERT_FILE can name it too`,
    ].filter((note) => typeof note === 'string' && note !== '') as string[],
  }
}

/** Where `go env -w` writes. */
function settingsPath({ home, env }: ToolPlace): string {
  if (env.GOENV && env.GOENV !== 'off') return env.GOENV
  const folders: Partial<Record<NodeJS.Platform, string | undefined>> = {
    darwin: join(home, 'Library/Application Support'),
    win32: env.APPDATA,
  }
  return join(folders[process.platform] || env.XDG_CONFIG_HOME || join(home, '.config'), 'go/env')
}

/** Returns the fewest patterns of Go for some names of the registry. One of Go covers everything below it. */
function ownPaths(names: readonly string[]): string[] {
  const paths = [...new Set(names.map((name) => name.replace(/\/\*$/, '')))].sort()
  const known = new Set(paths)
  const wild = paths.filter((path) => path.endsWith('*'))
  const isCovered = (path: string) =>
    parentPaths(path).some((parent) => known.has(parent)) ||
    matchesAny(
      wild.filter((each) => each !== path),
      path,
    )
  return paths.filter((path) => !isCovered(path))
}

function matchesAny(patterns: readonly string[], path: string): boolean {
  return patterns.some((pattern) =>
    [path, ...parentPaths(path)].some((each) => minimatch(each, pattern.replace(/\/$/, ''), { dot: true })),
  )
}
