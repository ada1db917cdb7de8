import { join } from 'node:path'
import { type OtherSetting, type StaleLock, textOf } from '../../../cli/setup/other-settings.js'
import type { Tool, ToolPlace } from '../../../cli/setup/tool-files.js'
import { quietly } from '../../../model/quietly.js'

const LOCKS: Partial<Record<Tool, readonly string[]>> = {
  npm: ['package-lock.json', 'npm-shrinkwrap.json'],
  pnpm: ['pnpm-lock.yaml'],
  yarn1: ['yarn.lock'],
  yarn: ['yarn.lock'],
  bun: ['bun.lock'],
}

/** Where the locks of npm, yarn 1, pnpm, yarn 4 and bun have the address of an archive. */
const ARCHIVE =
  /(?:"resolved": "|resolved "|tarball: |__archiveUrl=|@[\d.]+[^"\s]*", ")(https?:\/\/[^\s"#,}]+)/g
/** The usual layout, which this registry has too. The group is the address of the registry. */
const USUAL_LAYOUT = /^([\w.:/~%+-]+?\/)(?:@[\w.-]+(?:\/|%2f))?([\w.-]+)\/-\/(?:@[\w.-]+\/)?\2-[^/]+$/i
const SCOPE = /\/(?:@|%40)([\w.-]+)(?:\/|%2f)/i
/** npm takes this address for the configured registry. */
const NPM_DEFAULT = 'https://registry.npmjs.org/'

/**
 * Returns the lock files from which a tool would still download at another registry.
 * @param settings say which scopes are meant to come from elsewhere
 */
export function staleNpmLocks(
  tool: Tool,
  { url, scope, project }: ToolPlace,
  settings: readonly OtherSetting[],
): StaleLock[] {
  const registry = `${url}/npm/`
  const elsewhere = settings.flatMap((each) => each.scope ?? [])
  const isStale = (archive: string) => {
    const itsScope = `@${SCOPE.exec(archive)?.[1]}`
    const isOurs = scope === undefined ? !elsewhere.includes(itsScope) : itsScope === scope
    return isOurs && !archive.startsWith(registry) && !(tool === 'npm' && archive.startsWith(NPM_DEFAULT))
  }
  return (LOCKS[tool] ?? []).flatMap((name) => {
    const path = join(project, name)
    const stale = archivesIn(textOf(path)).filter(isStale)
    return stale.length === 0 ? [] : [{ path, command: renewal(tool, name, stale, registry, scope) }]
  })
}

/** Leaves out dependencies on an address. They come from no registry. */
function archivesIn(lock: string): string[] {
  // yarn 4 encodes the address.
  const text = lock.replace(
    /(?<=__archiveUrl=)[^"&]+/g,
    (encoded) => quietly(() => decodeURIComponent(encoded)) ?? '',
  )
  const specifiers = text.matchAll(/(?:@|"(?!resolved")[^"\s]+": ")(https?:\/\/[^\s"#,}']+?):?(?=[\s"#,}'])/g)
  const wanted = new Set(Array.from(specifiers, ([, address]) => address))
  return Array.from(text.matchAll(ARCHIVE), ([, address = '']) => address).filter((each) => !wanted.has(each))
}

/** Returns a command that keeps all versions, if there is one. */
function renewal(
  tool: Tool,
  lock: string,
  archives: readonly string[],
  registry: string,
  scope = '',
): string {
  if (tool === 'npm') return 'npm install --package-lock-only --omit-lockfile-registry-resolved'
  if (tool === 'yarn') return `sed -i.bak 's/::__archiveUrl=[^"]*//' ${lock}`
  const registries = new Set(archives.map((archive) => USUAL_LAYOUT.exec(archive)?.[1]))
  if (registries.has(undefined))
    return `mv ${lock} ${lock}.bak && rm -rf node_modules && ${tool === 'yarn1' ? 'yarn' : tool} install # may choose newer versions`
  const edits = [...registries].map((old) => `-e 's#${old}${scope}#${registry}${scope}#'`)
  return `sed -i.bak ${edits.join(' ')} ${lock}`
}
