import type { Dependency } from '../../model/metadata.js'
import { type PackageRef, packageKey } from '../../model/package-id.js'
import type { ApplyContext } from '../apply-context.js'
import { dependedOn, keys, ranges, TABLE } from '../key-layout.js'
import type { RangeReader } from '../range-reader.js'
import { bodyEncoder, readBody, type StateReader } from '../stored-value.js'
import { decodeRef, encodeRef, writeRef } from './package-refs.js'
import { type PackageRecord, readPackage } from './packages.js'

/**
 * Apply cannot list the dependents of a package, so the first ones are kept in one record. With this many, a package counts as depended
 * on for ever.
 */
const FIRST_DEPENDENTS_MAX = 8
const FIRST_DEPENDENTS_CLUSTER_VERSION = 3

/** Records that some version of the package depends on each of these. Readers check whether its latest version does. */
export function indexDependents(
  { writer, clusterVersion }: ApplyContext,
  ref: PackageRef,
  dependencies: readonly Dependency[],
  isNew: boolean,
): void {
  for (const dependency of dependencies) {
    const key = keys.dependent(dependency, ref)
    if (!isNew && writer.get(key) !== undefined) continue
    writer.put(key, encodeRef(ref))
    if (clusterVersion < FIRST_DEPENDENTS_CLUSTER_VERSION) continue
    const first = readFirst(writer, dependency)
    const isKnown = first.some((each) => packageKey(each) === packageKey(ref))
    if (isKnown || first.length >= FIRST_DEPENDENTS_MAX) continue
    const out = bodyEncoder()
    out.list([...first, ref], (each) => writeRef(out, each))
    writer.put(keys.firstDependents(dependency), out.view())
  }
}

/**
 * A package that depends on this one and has a version that was not unpublished. Knows only dependencies that are new since cluster
 * version 3. `StateView.listDependents` has all, so nodes look there before they propose.
 */
export function findDependent(reader: StateReader, on: PackageRef): PackageRef | undefined {
  const first = readFirst(reader, on)
  if (first.length === FIRST_DEPENDENTS_MAX) return first[0]
  return first.find((ref) => readPackage(reader, ref)?.versions.some(({ unpublished }) => !unpublished))
}

function readFirst(reader: StateReader, on: PackageRef): readonly PackageRef[] {
  return readBody(reader, keys.firstDependents(on), (input) => input.list(() => decodeRef(input))) ?? []
}

/** A package with a version that depends on another package. */
export interface Dependent {
  readonly record: PackageRecord
  /** Whether its latest version does. */
  readonly latestDepends: boolean
  /** Those of its latest version. */
  readonly dependencies: readonly Dependency[]
}

/** How many packages depended on one, with any of their versions. */
export interface DependentCount {
  /** The name is folded. */
  readonly ref: PackageRef
  readonly dependents: number
}

/** Counts the dependents of every package that has some. Their keys are sorted by what they depend on. */
export async function* countDependents(reader: RangeReader): AsyncIterable<DependentCount> {
  let ref: PackageRef | undefined
  let dependents = 0
  for await (const [key] of reader.pairs(ranges.table(TABLE.dependent))) {
    const next = dependedOn(key)
    if (ref !== undefined && packageKey(next) !== packageKey(ref)) {
      yield { ref, dependents }
      dependents = 0
    }
    ref = next
    dependents++
  }
  if (ref !== undefined) yield { ref, dependents }
}
