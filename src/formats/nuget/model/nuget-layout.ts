import type { NamedFile, OldLayout } from '../../../model/old-layout.js'
import { cachedName, contentPath, isPackageId, NUGET, NUPKG } from './nuget-format.js'
import { normalVersion } from './nuget-versions.js'

const PUSH = /^(\/api\/v2\/package|\/package)?\/?$/
/** Clients remember the addresses in a service index for a while. */
const RESOURCE = /^\/(?:v3\/)?(content|registration|flatcontainer)(?:\/5-semver2|\/5|-semver2)?\//

export const NUGET_LAYOUT: OldLayout = {
  base: `${NUGET.basePath}/v3`,
  route(path, method) {
    if (method === 'PUT') return PUSH.test(path) ? '/package' : path
    if (path === '/') return '/index.json'
    const isRead = method === 'GET' || method === 'HEAD'
    const named = isRead ? packageAt(path.replace(/^\/(Download\/)?/, '')) : undefined
    if (named !== undefined) return `/content/${contentPath(named.name, named.version)}`
    if (!isRead) return path
    // Gitea has its content below the address for pushes.
    return path.replace(RESOURCE, '/$1/').replace(/^\/(flatcontainer|package)\//, '/content/')
  },
  remoteProblem: (remote) =>
    remote.endsWith('.json') ? undefined : `${remote} is a feed of protocol 2, and upstreams need protocol 3`,
  kindOf(path) {
    if (path.startsWith('.nuget')) return 'internal'
    return packageAt(path) ?? (/\.(json|nuspec)$/.test(path) ? 'generated' : undefined)
  },
}

/** Nexus lists `ID/VERSION`. The others have `ID.VERSION.nupkg` in any folder. */
function packageAt(path: string): NamedFile | undefined {
  const [file = '', ...folders] = path.split('/').reverse()
  if (!file.toLowerCase().endsWith(NUPKG)) return folders.length === 1 ? named(folders[0], file) : undefined
  const stem = file.slice(0, -NUPKG.length)
  // An id can end with a number, so a folder that names it decides.
  const id = folders.find((each) => stem.toLowerCase().startsWith(`${each.toLowerCase()}.`))
  const byFolder = id === undefined ? undefined : named(id, stem.slice(id.length + 1))
  const [, name, version] = /^(.+?)\.(\d+\.\d+\.\d+(?:\.\d+)?(?:[-+].+)?)$/.exec(stem) ?? []
  return byFolder ?? named(name, version)
}

function named(id = '', text = ''): NamedFile | undefined {
  const version = normalVersion(text)
  if (version === undefined || !isPackageId(id)) return undefined
  return { name: id.toLowerCase(), version, cachedAs: cachedName(version) }
}
