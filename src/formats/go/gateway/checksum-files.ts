// The checksum database, as Go reads it through a proxy. Go checks its signatures itself, so all bytes are passed on unchanged.

import { readRange } from '../../../archive/zip-file.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import { storedFileOf } from '../../../gateway/package-file.js'
import { isPendingArchive } from '../../../gateway/pending-archive.js'
import { hasReason } from '../../../model/error.js'
import { quoted } from '../../../model/quoted.js'
import {
  CHECKSUM_DATABASE,
  CHECKSUM_SUPPORT,
  HASH_BYTES,
  type Tile,
  tileAt,
  tileOfVersion,
  versionOfTile,
} from '../model/checksum-database.js'
import { fileName } from '../model/go-format.js'
import { isCanonical } from '../model/go-versions.js'
import { unescaped } from '../model/module-path.js'
import type { Content } from './module.js'
import { cachedVersions, MISSING_OR_FAILED } from './upstream-module.js'

/** @param path follows `sumdb/sum.golang.org/` @throws PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, UPSTREAM_FAILED, PURGED */
export async function findChecksumFile(
  parts: GatewayParts,
  caller: GatewayCaller,
  path: string,
): Promise<Content> {
  if (path === 'supported') return claimSupport(parts, caller)
  const tile = tileAt(path)
  if (tile !== undefined) return findTile(parts, caller, tile)
  const [, module, version = ''] = /^lookup\/([^@]+)@(.+)$/.exec(unescaped(path) ?? '') ?? []
  if (module === undefined || !isCanonical(version))
    throw notFound(`the checksum database has no ${quoted(path)}`, 'ask for a lookup or a tile')
  try {
    // A node asks no upstream about a name of this registry.
    return await parts.upstreams.archive({ protocol: 'go', name: module }, fileName(version, 'sum'), caller)
  } catch (error) {
    if (!hasReason(error, 'PACKAGE_NOT_FOUND', 'VERSION_NOT_FOUND')) throw error
    throw notFound(
      `the checksum database does not have ${module}@${version}, or is not asked for it`,
      'if the module is private, run `ggen-market setup go` again, or add it to GONOSUMDB',
    )
  }
}

/** After a 404, Go asks its next proxy, or the database itself. During an outage, the cache may have all that it needs. */
async function claimSupport(parts: GatewayParts, caller: GatewayCaller): Promise<Content> {
  try {
    await parts.upstreams.find('support', { protocol: 'go', name: CHECKSUM_SUPPORT }, caller, async () => ({
      sizeBytes: 1,
    }))
  } catch (error) {
    if (!hasReason(error, 'PACKAGE_NOT_FOUND', 'UPSTREAM_FAILED')) throw error
    if (error.reason === 'UPSTREAM_FAILED') return { bytes: '' }
    // A copy of Go's module cache has parts of the database, and does not say so.
    const tiles = await cachedVersions(parts, CHECKSUM_DATABASE, caller)
    if (!tiles.some(({ upstream }) => upstream === error.details.upstream))
      throw notFound(
        'no upstream serves the checksum database',
        `let Go reach ${CHECKSUM_DATABASE}, or set GOSUMDB`,
      )
  }
  return { bytes: '' }
}

/** The width that a client needs depends on the order of its lookups. So a wider tile from the cache can stand in. */
async function findTile(parts: GatewayParts, caller: GatewayCaller, tile: Tile): Promise<Content> {
  const fetch = (version: string) =>
    parts.upstreams.archive({ protocol: 'go', name: CHECKSUM_DATABASE }, fileName(version, 'tile'), caller)
  try {
    return await fetch(versionOfTile(tile))
  } catch (error) {
    if (!hasReason(error, ...MISSING_OR_FAILED)) throw error
    const wider = (await cachedVersions(parts, CHECKSUM_DATABASE, caller)).find(({ version }) => {
      const other = tileOfVersion(version)
      return other?.level === tile.level && other.number === tile.number && other.width > tile.width
    })
    if (wider === undefined) throw error
    const found = await fetch(wider.version)
    const file = storedFileOf(parts, caller, isPendingArchive(found) ? await found.whole() : found)
    return { bytes: await readRange(file, 0, tile.width * HASH_BYTES) }
  }
}
