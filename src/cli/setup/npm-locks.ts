import { join } from 'node:path'
import { isSameAddress, type OtherSetting, type StaleLock, textOf } from './other-settings.js'
import type { Tool, ToolPlace } from './tool-files.js'

const LOCKS: Partial<Record<Tool, readonly string[]>> = {
  npm: ['package-lock.json', 'npm-shrinkwrap.json'],
  pnpm: ['pnpm-lock.yaml'],
  yarn1: ['yarn.lock'],
  yarn: ['yarn.lock'],
  bun: ['bun.lock'],
}

/** The address of an archive. Its groups are the registry and the scope. */
const ARCHIVE = /(https?:\/\/[\w.:/~%+-]+?\/)(?:(@[\w.-]+)(?:\/|%2f))?[\w.-]+\/-\//gi
/** npm takes this address for the configured registry. */
const NPM_DEFAULT = 'https://registry.npmjs.org/'

/**
 * Returns the lock files from which a tool would still download at another registry. The commands keep all versions.
 * @param settings say which scopes are meant to come from elsewhere
 */
export function staleNpmLocks(
  tool: Tool,
  { url, scope, project }: ToolPlace,
  settings: readonly OtherSetting[],
): StaleLock[] {
  const elsewhere = settings.flatMap((each) => each.scope ?? [])
  const registry = `${url}/npm/`
  return (LOCKS[tool] ?? []).flatMap((name) => {
    const path = join(project, name)
    // yarn 4 keeps an address only if it is unusual, and encodes it.
    const text =
      tool === 'yarn'
        ? textOf(path).replace(/%3A/g, ':').replace(/%2F/g, '/').replace(/%40/g, '@')
        : textOf(path)
    const addresses = [...text.matchAll(ARCHIVE)]
      .filter(([, , itsScope = '']) =>
        scope === undefined ? !elsewhere.includes(itsScope) : itsScope === scope,
      )
      .map(([, address = '']) => address)
    const others = [...new Set(addresses)].filter(
      (address) => !isSameAddress(address, registry) && !(tool === 'npm' && address === NPM_DEFAULT),
    )
    if (others.length === 0) return []
    if (tool === 'npm')
      return [{ path, command: 'npm install --package-lock-only --omit-lockfile-registry-resolved' }]
    if (tool === 'yarn') return [{ path, command: `sed -i.bak 's/::__archiveUrl=[^"]*//' ${name}` }]
    const edits = others.map((address) => `-e 's#${address}${scope ?? ''}#${registry}${scope ?? ''}#'`)
    return [{ path, command: `sed -i.bak ${edits.join(' ')} ${name}` }]
  })
}
