import type { RegistryContext } from '../registry/context.js'
import {
  listLeaves,
  listSigners,
  newestCheckpoint,
  proveVersions,
  readTile,
} from '../registry/transparency/transparency.js'
import type { TransparencyServiceHandlers } from '../rpc/gen/ggen/marketplace/v1/TransparencyService.js'
import { toCount } from '../wire/message.js'
import { packageIdFromMessage } from '../wire/package-id-message.js'
import { type ApiContext, unary } from './call.js'

/** Implements ggen.marketplace.v1.TransparencyService. */
export function transparencyService(registry: RegistryContext, api: ApiContext): TransparencyServiceHandlers {
  return {
    GetCheckpoint: unary(api, 'GetCheckpoint', async ({ knownSize, witnessed }, options) => {
      const known = toCount(knownSize, 'known_size')
      const { note, consistency } = await newestCheckpoint(registry, known, { ...options, witnessed })
      return { note, consistency: [...consistency] }
    }),
    ProveVersions: unary(api, 'ProveVersions', async ({ ids, fileNames, knownSize, witnessed }, options) => {
      const wanted = ids.map((id, at) => ({ ...packageIdFromMessage(id, 'ids'), fileName: fileNames[at] }))
      const known = toCount(knownSize, 'known_size')
      const proven = await proveVersions(registry, wanted, known, { ...options, witnessed })
      const leaves = proven.leaves.map((each) => ({ ...each, path: [...each.path] }))
      return {
        note: proven.note,
        leaves,
        consistency: [...proven.consistency],
        hashes: [...proven.hashes],
      }
    }),
    ListSigners: unary(api, 'ListSigners', async ({ knownSets }) => ({
      sets: await listSigners(registry, toCount(knownSets, 'known_sets')),
    })),
    ListLeaves: unary(api, 'ListLeaves', async ({ position, limit }, options) => ({
      leaves: await listLeaves(registry, toCount(position, 'position'), toCount(limit, 'limit'), options),
    })),
    GetTile: unary(api, 'GetTile', async ({ level, number, width }) => ({
      hashes: await readTile(registry, { level, number: toCount(number, 'number'), width }),
    })),
  }
}
