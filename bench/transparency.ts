import { join } from 'node:path'
import type { Digest } from '../src/model/content-hash.js'
import { parsePackageId } from '../src/model/package-id.js'
import type { WriteOperation } from '../src/state/key-value-store.js'
import { type StateWriter, seal, snapshotReader } from '../src/state/stored-value.js'
import { TransparencyTree, TreeAppender } from '../src/state/transparency/tree-store.js'
import { LevelKeyValueStore } from '../src/storage/level/level-key-value-store.js'
import type { RegistryEvent } from '../src/trust/transparency/registry-event.js'
import type { Bed } from './bed.js'
import { type Figure, percentile, valueFigure } from './figure.js'

const LEAVES = 1_000_000
const BATCH = 10_000
const PROOFS = 2_000
const PROOF_MS_MAX = 2

/** What a proof in a large signed log costs. */
export async function transparency(bed: Bed): Promise<Figure[]> {
  await using store = await LevelKeyValueStore.open(join(bed.folder, 'tree'))
  await grow(store)
  await using snapshot = store.snapshot()
  const reader = snapshotReader(snapshot, () => {})
  const tookMs = Array.from({ length: PROOFS }, (_, n) => {
    const beganMs = performance.now()
    const tree = new TransparencyTree(reader)
    tree.inclusionProof((n * 7_919 * 131) % LEAVES)
    tree.consistencyProof(1 + ((n * 104_729) % LEAVES))
    return performance.now() - beganMs
  })
  const name = `both proofs among ${LEAVES.toLocaleString('en-US')} leaves`
  return [
    valueFigure(`${name}, median`, percentile(tookMs, 50), 'ms', PROOF_MS_MAX),
    valueFigure('the same, p99', percentile(tookMs, 99), 'ms', PROOF_MS_MAX),
  ]
}

async function grow(store: LevelKeyValueStore): Promise<void> {
  let operations: WriteOperation[] = []
  const writer: StateWriter = {
    get: () => undefined,
    put: (key, body) => void operations.push({ type: 'put', key, value: seal(key, body) }),
    delete: () => {},
  }
  const appender = new TreeAppender(writer)
  for (let at = 0; at < LEAVES; at += BATCH) {
    appender.append(
      writer,
      Array.from({ length: BATCH }, (_, n) => publishAt(at + n + 1)),
    )
    await store.write(operations, { sync: false })
    operations = []
  }
}

function publishAt(index: number): RegistryEvent {
  return {
    action: 'publish',
    id: parsePackageId(`bench/package-${index % 60_000}@1.${index}.0`),
    index,
    logTimeMs: 1_790_000_000_000 + index,
    keyIds: [],
    proofSha256: index.toString(16).padStart(64, '0') as Digest,
  }
}
