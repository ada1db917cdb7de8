import type { PolicyChange } from '../../access/policy-change.js'
import type { PolicyScope } from '../../access/policy-scope.js'
import {
  NO_PUBLISH_RULES,
  type PublishRuleChange,
  type PublishRules,
  type Requirable,
} from '../../access/publish-rules.js'
import type { NamePattern } from '../../access/upstream.js'
import type { Decoder } from '../../model/codec.js'
import type { SignedStatement } from '../../model/command.js'
import type { Digest } from '../../model/content-hash.js'
import type { KeyId } from '../../model/metadata.js'
import { keyIdOf } from '../../trust/public-key.js'
import { proofOfSignature } from '../../trust/transparency/registry-event.js'
import type { ApplyContext } from '../apply-context.js'
import { keys, ranges, TABLE } from '../key-layout.js'
import type { RangeReader } from '../range-reader.js'
import { bodyEncoder, decodeBody, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { readPlugins, type StoredPlugin } from './pinned-plugins.js'
import { noteRuleChange, readRulesIndex } from './rules-index.js'

/** Says how long pre-releases are kept, and who signed that. */
export interface PurgeRule {
  readonly days: number
  readonly keyId: KeyId
  /** SHA-256 of the signature. */
  readonly proofSha256: Digest
}

/** The rules of a namespace. */
export interface Policy {
  readonly scope: PolicyScope
  /** Absent: nothing is purged. */
  readonly purge?: PurgeRule | undefined
  /** How many people must sign a version. */
  readonly signersMin: number
  /** What new versions must be like. */
  readonly publish: PublishRules
}

export function readPolicy(reader: StateReader, scope: PolicyScope): Policy {
  return (
    readBody(reader, keys.policy(scope), decodePolicy) ?? { scope, signersMin: 1, publish: NO_PUBLISH_RULES }
  )
}

/** Returns whether something changed. */
export function changePolicy(
  { writer, index }: Pick<ApplyContext, 'writer' | 'index'>,
  change: PolicyChange,
  { publicKey, signature }: SignedStatement,
): boolean {
  const { namespace: scope, purgePrereleasesDays, signersMin } = change
  const before = readPolicy(writer, scope)
  const days = purgePrereleasesDays ?? before.purge?.days ?? 0
  const signers = signersMin ?? before.signersMin
  const sameDays = days === (before.purge?.days ?? 0)
  const publish = changedRules(before.publish, change)
  const sameRules = JSON.stringify(publish) === JSON.stringify(before.publish)
  if (sameDays && sameRules && signers === before.signersMin) return false
  const rule = { days, keyId: keyIdOf(publicKey), proofSha256: proofOfSignature(signature) }
  const purge = sameDays ? before.purge : days === 0 ? undefined : rule
  writePolicy(writer, { scope, purge, signersMin: signers, publish })
  if (!sameRules) noteRuleChange(writer, index)
  return true
}

/** The fields are always in the same order. */
function changedRules(before: PublishRules, change: PublishRuleChange): PublishRules {
  return {
    licenses: change.licenses ?? before.licenses,
    names: change.names ?? before.names,
    required: change.required ?? before.required,
    minDependencyAgeDays: change.minDependencyAgeDays ?? before.minDependencyAgeDays,
  }
}

/** Purges nothing more if a stolen key said so. Rules for publishes stay: nobody can tell which its owner wanted. */
export function removeDistrustedRule(
  writer: StateWriter,
  scope: PolicyScope,
  stolen: { has(keyId: KeyId): boolean },
): void {
  const { purge, ...others } = readPolicy(writer, scope)
  if (purge !== undefined && stolen.has(purge.keyId)) writePolicy(writer, others)
}

function writePolicy(writer: StateWriter, { scope, purge, signersMin, publish }: Policy): void {
  const { licenses, names, required, minDependencyAgeDays } = publish
  const hasRules = licenses.length + names.length + required.length + minDependencyAgeDays > 0
  if (purge === undefined && signersMin === 1 && !hasRules) return writer.delete(keys.policy(scope))
  const out = bodyEncoder()
  out.optional(scope, (namespace) => out.text(namespace)).uint(signersMin)
  out.optional(purge, ({ days, keyId, proofSha256 }) => out.uint(days).hex(keyId, 8).hex(proofSha256, 32))
  for (const list of [licenses, names, required]) out.list(list, (entry) => out.text(entry))
  out.uint(minDependencyAgeDays)
  writer.put(keys.policy(scope), out.view())
}

function decodePolicy(input: Decoder): Policy {
  return {
    scope: input.optional(() => input.text() as NonNullable<PolicyScope>),
    signersMin: input.uint(),
    purge: input.optional(() => ({
      days: input.uint(),
      keyId: input.hex(8) as KeyId,
      proofSha256: input.hex(32) as Digest,
    })),
    publish: {
      licenses: input.list(() => input.text()),
      names: input.list(() => input.text() as NamePattern),
      required: input.list(() => input.text() as Requirable),
      minDependencyAgeDays: input.uint(),
    },
  }
}

/** More than a registry has. */
const POLICIES_MAX = 100_000

/** Reads what one frozen state says about rules. */
export class StoredPolicies {
  constructor(
    private readonly reader: StateReader,
    private readonly ranges: RangeReader,
  ) {}

  /** Log index of the newest change to what evaluates publishes; 0 if nothing ever did. */
  get rulesIndex(): number {
    return readRulesIndex(this.reader)
  }

  /** The plugins that all nodes run. */
  get plugins(): readonly StoredPlugin[] {
    return readPlugins(this.reader)
  }

  in(scope: PolicyScope): Policy {
    return readPolicy(this.reader, scope)
  }

  /** The rules of all namespaces that have some, by name. */
  list(): Promise<Policy[]> {
    const range = { ...ranges.table(TABLE.policy), limit: POLICIES_MAX }
    return this.ranges.list(range, (key, body) => decodeBody(key, body, decodePolicy))
  }
}
