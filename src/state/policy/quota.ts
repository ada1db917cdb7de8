import { scopesOf } from '../../access/name-scopes.js'
import type { LinkSettings } from '../../access/people/namespace-links.js'
import { linkAround, linksOf } from '../../access/people/namespace-links.js'
import { CRATE_PREFIXES_CLUSTER_VERSION, isCratePrefix } from '../../formats/cargo/model/crate-prefix.js'
import type { Decoder } from '../../model/codec.js'
import type { Quota, QuotaCommand } from '../../model/command.js'
import { isRepository } from '../../model/image-name.js'
import { type Namespace, namespaceRuleOf, type PackageRef } from '../../model/package-id.js'
import {
  isLongPrefix,
  isPrefixScope,
  namespacesOf,
  SCOPES_CLUSTER_VERSION,
  toNamespaceOrPrefix,
  wordsInPrefix,
} from '../../model/prefix-scope.js'
import { formatQuotaScope, type QuotaScope } from '../../model/quota-scope.js'
import { readAccessSettings } from '../access/state-access-store.js'
import type { ApplyContext } from '../apply-context.js'
import { type CommandResult, type RefusedResult, refusalOf, refused } from '../command-result.js'
import { keys, ranges, successor, TABLE } from '../key-layout.js'
import { readNumber } from '../meta.js'
import { checkNormal } from '../package/name-check.js'
import type { RangeReader } from '../range-reader.js'
import { bodyEncoder, decodeBody, readBody, type StateReader, type StateWriter } from '../stored-value.js'

/** What a namespace uses, and its quota. */
export interface NamespaceUse extends Quota {
  readonly scope: QuotaScope
  /** Total size of the versions' contents. Content that versions share counts once for each of them. */
  readonly bytes: number
  readonly versions: number
}

/** The first cluster version that counts use. */
export const QUOTA_CLUSTER_VERSION = 2

const NOTHING = { bytes: 0, versions: 0 } as const

export function readUse(reader: StateReader, scope: QuotaScope): NamespaceUse {
  return readBody(reader, keys.namespaceUse(scope), decodeUse) ?? { scope, ...NOTHING }
}

function decodeUse(input: Decoder): NamespaceUse {
  return {
    scope: input.optional(() => input.text() as Namespace),
    bytes: input.uint(),
    versions: input.uint(),
    bytesMax: input.optional(() => input.uint()),
    versionsMax: input.optional(() => input.uint()),
  }
}

export function writeUse(writer: StateWriter, use: NamespaceUse): void {
  const { scope } = use
  const out = bodyEncoder()
  out
    .optional(scope, (namespace) => out.text(namespace))
    .uint(use.bytes)
    .uint(use.versions)
  out.optional(use.bytesMax, (max) => out.uint(max)).optional(use.versionsMax, (max) => out.uint(max))
  writer.put(keys.namespaceUse(scope), out.view())
}

/** Refuses one more version or file of this size if it would exceed a quota that covers its package (QUOTA_EXCEEDED). */
export function checkQuota(
  reader: StateReader,
  ref: PackageRef,
  sizeBytes: number,
  newVersions: 0 | 1 = 1,
): RefusedResult | undefined {
  const settings = readAccessSettings(reader)
  for (const scope of scopesOf(settings, ref)) {
    const own = readUse(reader, scope)
    if (own.bytesMax === undefined && own.versionsMax === undefined) continue
    const { bytes, versions, bytesMax, versionsMax } = withLinkedUse(
      (prefix) => readUse(reader, prefix),
      settings,
      own,
    )
    const exceeds = (unit: string, used: number, offered: number, limit: number | undefined) =>
      limit === undefined || used + offered <= limit
        ? undefined
        : exceeded(ref, scope, { unit, used, offered, limit })
    const refusal =
      (newVersions === 0 ? undefined : exceeds('versions', versions, 1, versionsMax)) ??
      exceeds('bytes', bytes, sizeBytes, bytesMax)
    if (refusal !== undefined) return refusal
  }
  return undefined
}

/** Adds to the use of a namespace that of its linked prefixes, without the longer prefixes in those that have links of their own. */
function withLinkedUse(
  useOf: (prefix: Namespace) => NamespaceUse,
  settings: LinkSettings | undefined,
  use: NamespaceUse,
): NamespaceUse {
  if (use.scope === undefined) return use
  let { bytes, versions } = use
  for (const { prefix, namespace } of settings?.links ?? []) {
    const isOwn = namespace === use.scope
    const isInOwn = linkAround(settings, prefix)?.namespace === use.scope
    if (isOwn === isInOwn) continue
    const part = useOf(prefix)
    bytes += isOwn ? part.bytes : -part.bytes
    versions += isOwn ? part.versions : -part.versions
  }
  return { ...use, bytes, versions }
}

/** Counts one more version of a package. */
export function countVersion(writer: StateWriter, ref: PackageRef, sizeBytes: number): void {
  countUse(writer, ref, sizeBytes, 1)
}

/** Counts one more file of a version that is counted already. */
export function countBytes(writer: StateWriter, ref: PackageRef, sizeBytes: number): void {
  countUse(writer, ref, sizeBytes, 0)
}

/** Counts the content of a version no longer. The version itself still counts: its record stays. */
export function releaseBytes(writer: StateWriter, ref: PackageRef, sizeBytes: number): void {
  countUse(writer, ref, -sizeBytes, 0)
}

/** Also prefixes without a quota count, so that one set later knows their use. */
export function countUse(writer: StateWriter, ref: PackageRef, bytes: number, versions: number): void {
  const clusterVersion = readNumber(writer, keys.clusterVersion()) ?? 0
  for (const scope of namespacesOf(ref)) {
    if (clusterVersion < CRATE_PREFIXES_CLUSTER_VERSION && isCratePrefix(scope)) continue
    if (clusterVersion < SCOPES_CLUSTER_VERSION && isLongPrefix(scope)) continue
    addUse(writer, scope, bytes, versions)
  }
}

/** Also makes a namespace appear in the list, with 0 and 0. */
export function addUse(writer: StateWriter, scope: QuotaScope, bytes: number, versions: number): void {
  const before = readUse(writer, scope)
  writeUse(writer, { ...before, bytes: before.bytes + bytes, versions: before.versions + versions })
}

/** Sets a quota that nobody signed. Once the registry has an admin, only an admin's signature sets one. */
export function applyQuota(
  { writer, index, access, clusterVersion }: ApplyContext,
  command: QuotaCommand,
): CommandResult {
  const { namespace, quota } = command
  const rule = namespaceRuleOf(clusterVersion)
  const refusal = refusalOf(() => {
    if (namespace !== undefined)
      checkNormal(namespace, toNamespaceOrPrefix(namespace, 'namespace', rule), 'namespace')
  })
  if (refusal !== undefined) return refusal
  if (access !== undefined) return unsigned(access.admins)
  return { type: 'quotaSet', changed: writeQuota(writer, namespace, quota), index }
}

/**
 * Sets the quota of a namespace, which may still be empty. Existing versions stay, even if they exceed the quota.
 * @returns whether it was another one before
 */
export function writeQuota(writer: StateWriter, scope: QuotaScope, quota: Quota): boolean {
  const { bytes, versions, bytesMax, versionsMax } = readUse(writer, scope)
  const changed = bytesMax !== quota.bytesMax || versionsMax !== quota.versionsMax
  if (changed) writeUse(writer, { scope, bytes, versions, ...quota })
  return changed
}

function unsigned(admins: readonly string[]): RefusedResult {
  return refused({
    reason: 'NOT_ALLOWED',
    field: 'signature',
    message: 'only an admin can set a quota, and this request is not signed',
    help: `ask an admin: ${admins.join(', ')}`,
    details: { role: 'admin', admins: admins.join(',') },
  })
}

function exceeded(
  ref: PackageRef,
  scope: QuotaScope,
  figures: {
    readonly unit: string
    readonly used: number
    readonly offered: number
    readonly limit: number
  },
): RefusedResult {
  const { unit, used, offered, limit } = figures
  // The use of a prefix includes that of longer ones, which may be restricted.
  const showsUse = !isPrefixScope(scope)
  const whose =
    scope === undefined ? 'the packages without a namespace' : `${showsUse ? 'namespace' : 'prefix'} ${scope}`
  const why = showsUse ? `${used} of ${limit} ${unit} are in use` : `too few of its ${limit} ${unit} are free`
  const isPush = isRepository(ref)
  // The upload of a layer is first checked before its size is known.
  const need = isPush && offered === 0 ? '' : `, and it needs ${offered} more`
  return refused({
    reason: 'QUOTA_EXCEEDED',
    field: 'metadata.id.namespace',
    message: `this ${isPush ? 'push' : 'version'} exceeds the quota of ${whose}: ${why}${need}`,
    help: `ask the operator of the cluster to raise it: ggen-market cluster quota ${formatQuotaScope(scope)} --${unit} N`,
    details: {
      unit,
      ...(showsUse && { used: String(used) }),
      offered: String(offered),
      limit: String(limit),
    },
  })
}

/** Reads the use and the quota of namespaces in one frozen state. */
export class StoredQuotas {
  /** @param hiding the prefixes that the reader cannot see, and a reader that can */
  constructor(
    private readonly reader: StateReader,
    private readonly ranges: RangeReader,
    private readonly hiding?: { readonly hidden: ReadonlySet<Namespace>; readonly all: StateReader },
  ) {}

  /**
   * Use and quota of each namespace after the given one. Packages without a namespace come first, as one entry. A prefix is listed if it has
   * a quota, or if it is the one for all packages of a format.
   */
  async list(after: { scope: QuotaScope } | undefined, limit: number): Promise<NamespaceUse[]> {
    const table = ranges.table(TABLE.namespaceUse)
    const from = after === undefined ? table.from : successor(keys.namespaceUse(after.scope))
    const found: NamespaceUse[] = []
    for await (const [key, body] of this.ranges.pairs({ ...table, from })) {
      const use = decodeBody(key, body, decodeUse)
      const isAlways = !isPrefixScope(use.scope) || (use.bytesMax ?? use.versionsMax) !== undefined
      if (!isAlways && wordsInPrefix(use.scope) > 0) continue
      const visible = this.#visible(use)
      if ((isAlways || visible.versions > 0) && found.push(visible) >= limit) break
    }
    return found
  }

  /** Returns what apply would say to one more version or file. */
  refusal(ref: PackageRef, sizeBytes: number, newVersions: 0 | 1 = 1): RefusedResult | undefined {
    return checkQuota(this.reader, ref, sizeBytes, newVersions)
  }

  use(scope: QuotaScope): NamespaceUse {
    return this.#visible(readUse(this.reader, scope))
  }

  #visible(use: NamespaceUse): NamespaceUse {
    const settings = readAccessSettings(this.reader)
    const shown = this.#withoutHidden(use)
    if (linksOf(settings, use.scope).length === 0) return shown
    return withLinkedUse((prefix) => this.#withoutHidden(readUse(this.reader, prefix)), settings, shown)
  }

  #withoutHidden(use: NamespaceUse): NamespaceUse {
    if (this.hiding === undefined || use.scope === undefined || use.versions === 0) return use
    const { hidden, all } = this.hiding
    let { bytes, versions } = use
    for (const namespace of hidden) {
      // One that is inside another hidden one is counted with that.
      const next = namespacesOf({ namespace })
        .slice(1)
        .find((each) => each === use.scope || hidden.has(each as Namespace))
      if (next !== use.scope) continue
      const inner = readUse(all, namespace)
      bytes -= inner.bytes
      versions -= inner.versions
    }
    return { ...use, bytes, versions }
  }
}
