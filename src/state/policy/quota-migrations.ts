// A cluster version that counts more scopes than the one before counts the existing versions for them, once.
import { CRATES_NAMESPACE } from '../../formats/cargo/model/cargo-format.js'
import { isCrate, isCratePrefix } from '../../formats/cargo/model/crate-prefix.js'
import { FILE_FORMATS } from '../../model/file-formats.js'
import { decodePackageId } from '../../model/metadata-codec.js'
import { hasFiles } from '../../model/name-prefix.js'
import type { Namespace, PackageId } from '../../model/package-id.js'
import { isLongPrefix, namespacesOf } from '../../model/prefix-scope.js'
import type { QuotaScope } from '../../model/quota-scope.js'
import { totalBytes } from '../../model/release-file.js'
import { keys } from '../key-layout.js'
import { readContents } from '../package/files.js'
import { readVersion } from '../package/versions.js'
import { readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { addUse, readUse, writeUse } from './quota.js'

const NOTHING = { bytes: 0, versions: 0 } as const

/** Counts the crates up to an index for their prefixes. Runs once, as {@link countAll} does, and only in a registry with crates. */
export function countCratePrefixes(writer: StateWriter, lastIndex: number): void {
  let left = readUse(writer, CRATES_NAMESPACE).versions
  for (let index = lastIndex; index > 0 && left > 0; index--) {
    const id = readBody(writer, keys.recent(index), decodePackageId)
    if (id === undefined || !isCrate(id.namespace, id.name)) continue
    left--
    const sizeBytes = readVersion(writer, id)?.content?.sizeBytes ?? 0
    for (const scope of namespacesOf(id))
      if (isCratePrefix(scope) && !isLongPrefix(scope)) addUse(writer, scope, sizeBytes, 1)
  }
}

/**
 * Counts everything published up to an index. Runs once, when the cluster rises to the version that counts use. Takes a
 * few microseconds for each log index.
 */
export function countAll(writer: StateWriter, lastIndex: number): void {
  const uses = new Map<QuotaScope, { readonly bytes: number; readonly versions: number }>()
  for (let index = 1; index <= lastIndex; index++) {
    const id = readBody(writer, keys.recent(index), decodePackageId)
    if (id === undefined) continue
    const sizeBytes = readVersion(writer, id)?.content?.sizeBytes ?? 0
    const { bytes, versions } = uses.get(id.namespace) ?? NOTHING
    uses.set(id.namespace, { bytes: bytes + sizeBytes, versions: versions + 1 })
  }
  for (const [scope, use] of uses) writeUse(writer, { scope, ...use })
}

/** Counts the versions up to an index for their long prefixes. It reads nothing in a registry without a format that has prefixes. */
export function countLongPrefixes(writer: StateWriter, lastIndex: number): void {
  const formats = [
    CRATES_NAMESPACE,
    ...Object.values(FILE_FORMATS).map(({ prefix }) => `${prefix}*` as Namespace),
  ]
  let left = formats.reduce((sum, scope) => sum + readUse(writer, scope).versions, 0)
  const uses = new Map<QuotaScope, { readonly bytes: number; readonly versions: number }>()
  for (let index = lastIndex; index > 0 && left > 0; index--) {
    const id = readBody(writer, keys.recent(index), decodePackageId)
    if (id === undefined || !(hasFiles(id) || isCrate(id.namespace, id.name))) continue
    left--
    const prefixes = namespacesOf(id).filter(isLongPrefix)
    if (prefixes.length === 0) continue
    const sizeBytes = countedBytes(writer, id)
    for (const prefix of prefixes) {
      const { bytes, versions } = uses.get(prefix) ?? NOTHING
      uses.set(prefix, { bytes: bytes + sizeBytes, versions: versions + 1 })
    }
  }
  for (const [scope, use] of uses) writeUse(writer, { scope, ...use })
}

function countedBytes(reader: StateReader, id: PackageId): number {
  if (hasFiles(id)) return totalBytes(readContents(reader, id))
  return readVersion(reader, id)?.content?.sizeBytes ?? 0
}
