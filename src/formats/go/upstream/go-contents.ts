import { readRange } from '../../../archive/zip-file.js'
import { MarketplaceError, undefinedOn } from '../../../model/error.js'
import type { StoredFile } from '../../../runtime/content/content-reader.js'
import type { Inspection } from '../../../upstream/upstream-adapter.js'
import { decodeGoMod, readGoMod } from '../archive/go-mod.js'
import { dependenciesOf, downloadProblem, readModuleZip } from '../archive/module-zip.js'
import { GO } from '../model/go-format.js'
import { unescaped } from '../model/module-path.js'

export async function inspectCachedModule(
  name: string,
  file: StoredFile,
  manifest: string,
): Promise<Inspection> {
  const withFacts = (facts: object) => JSON.stringify({ ...JSON.parse(manifest), ...facts })
  const requiresIn = (goMod: Uint8Array | undefined) =>
    dependenciesOf(readGoMod(decodeGoMod(goMod ?? new Uint8Array()))).map((each) => [
      GO.nativeName(each),
      each.originalRequirement,
    ])
  if (name.endsWith('.mod'))
    return { manifest: withFacts({ requires: requiresIn(await readRange(file, 0, file.sizeBytes)) }) }
  if (!name.endsWith('.zip')) return {}
  await checkDownload(file, JSON.parse(manifest).path)
  const zip = await readModuleZip(file).catch(undefinedOn('ARCHIVE_INVALID'))
  if (zip === undefined) return {}
  return {
    license: zip.license,
    manifest: withFacts({ license: zip.license, requires: requiresIn(zip.goMod) }),
  }
}

/** Most proxies name no hash, and a cached version never changes. So a zip that was cut would fail every build for ever. @throws UPSTREAM_FAILED */
async function checkDownload(file: StoredFile, path: string): Promise<void> {
  const address = unescaped(decodeURIComponent(path)) ?? ''
  const release = address.replace('/@v/', '@').replace(/\.zip$/, '')
  const problem = await downloadProblem(file, `${release}/`)
  if (problem === undefined) return
  throw new MarketplaceError({
    reason: 'UPSTREAM_FAILED',
    message: `the upstream's zip of ${release} is damaged: ${problem}`,
    help: 'nothing was cached. Try again, and tell whoever runs that registry if it stays so',
  })
}

/** Go refuses a dependency whose `go.mod` names no module. */
export function namesModule(goMod: Uint8Array): boolean {
  return readGoMod(decodeGoMod(goMod)).module !== undefined
}
