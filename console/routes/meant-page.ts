import { CRATES_NAMESPACE } from '../../src/formats/cargo/model/cargo-format.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { NO_NAMESPACE, refIn } from '../../src/gateway/rest/package-path.js'
import { FILE_FORMATS } from '../../src/model/file-formats.js'
import { ifThere } from '../pages/package-data.js'
import { readUpstreamPackage } from '../upstream/upstream-data.js'
import { nativeNameIn } from '../upstream/upstream-formats.js'

/** Where the packages are whose tools name no namespace: a namespace, and what stands before the name. The first that has a name wins. */
const PLACES = [
  [NO_NAMESPACE, ''],
  [CRATES_NAMESPACE, ''],
  ...Object.values(FILE_FORMATS).map(({ prefix }) => [NO_NAMESPACE, prefix] as const),
] as const
/** `/packages/NAME`, or `/packages/NAME/VERSION` and the rest. Another route has put `latest` in front of some tabs. */
const SHORT =
  /^\/packages\/(?!_\/)([^/?]+)(?:\?|$|\/((?:\d+\.\d+\.\d|(?<=:[^/]+\/)\d)[^/?]*)(?:\/latest(?=\/))?(.*)$)/

/** Returns the page that a reader means by an address that has none, if there is a likely one. */
export async function meantPage(caller: GatewayCaller, url: string): Promise<string | undefined> {
  // Never two slashes at the start: they name another server.
  const trimmed = url.replace(/^(\/\w[^?]*)\/(\?|$)/, '$1$2')
  if (trimmed !== url) return trimmed
  const [, name, version, rest] = SHORT.exec(url) ?? []
  // A package may have a version for its name.
  if (name === undefined || (version && (await isOwn(caller, name, version)))) return undefined
  return `/packages/${await placeOf(caller, name)}${version ? `/${version}` : ''}${rest ?? ''}`
}

/** Returns `NAMESPACE/NAME` for a name that was written alone. Nodes answer as the caller, so a restricted package counts as absent for an outsider. */
async function placeOf(caller: GatewayCaller, name: string): Promise<string> {
  // Own packages come first: no upstream learns their names, or takes their addresses.
  for (const [each, prefix] of PLACES)
    if (await isOwn(caller, each, prefix + name)) return `${each}/${prefix}${name}`
  for (const [each, prefix] of PLACES)
    if (await ifThere(readUpstreamPackage(caller, nativeNameIn(each, prefix + name), undefined, 0)))
      return `${each}/${prefix}${name}`
  return `${NO_NAMESPACE}/${name}`
}

async function isOwn({ client }: GatewayCaller, namespace: string, name: string): Promise<boolean> {
  const ask = async () => client.registry.listVersions(refIn({ namespace, name }), { pageSize: 1 })
  return (await ifThere(ask())) !== undefined
}
