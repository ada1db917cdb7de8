import type { AccessScope } from '../../access/access-scope.js'
import { type CleanupRule, cleanupRuleOf } from '../../access/image-rules.js'
import { scopesOf } from '../../access/name-scopes.js'
import type { LinkSettings, NamespaceLink } from '../../access/people/namespace-links.js'
import { coversMadeAt, linksAround, linksOf } from '../../access/people/namespace-links.js'
import type { PolicyChange } from '../../access/policy-change.js'
import {
  cleanupPartOf,
  NO_CONDITIONS,
  type RetentionChange,
  type RetentionRule,
} from '../../access/policy-retention.js'
import { EVERYWHERE, formatPolicyScope, type PolicyScope } from '../../access/policy-scope.js'
import {
  NO_PUBLISH_RULES,
  type PublishRuleChange,
  type PublishRules,
  type Requirable,
} from '../../access/publish-rules.js'
import type { NamePattern } from '../../access/upstream/upstream.js'
import type { Decoder, Encoder } from '../../model/codec.js'
import type { SignedStatement } from '../../model/command.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { KeyId } from '../../model/metadata.js'
import type { QuotaScope } from '../../model/quota-scope.js'
import { keyIdOf } from '../../trust/public-key.js'
import { proofOfSignature } from '../../trust/transparency/registry-event.js'
import { readAccessSettings } from '../access/state-access-store.js'
import type { ApplyContext } from '../apply-context.js'
import { keys, ranges, TABLE } from '../key-layout.js'
import { encodeNumber, readNumber } from '../meta.js'
import type { RangeReader } from '../range-reader.js'
import { recordLastDownloads } from '../statistics/last-downloads.js'
import { bodyEncoder, decodeBody, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { readPlugins, type StoredPlugin } from './pinned-plugins.js'
import {
  changedPullPolicy,
  decodePullPolicy,
  encodePullPolicy,
  isSamePullPolicy,
  NO_PULL_POLICY,
  type PullPolicy,
} from './pull-policy.js'
import { noteRuleChange, readRulesIndex } from './rules-index.js'

/** Says how long pre-releases are kept, and who signed that. */
export interface PurgeRule {
  readonly days: number
  readonly keyId: KeyId
  /** SHA-256 of the signature. */
  readonly proofSha256: Digest
}

/** A retention rule, and who signed it. */
export interface SignedRule extends RetentionRule, Omit<PurgeRule, 'days'> {
  /** Log index at which it was set. Absent for the rule without a name. */
  readonly setIndex?: number
  /** Set for the rule that nobody has signed (`snapshot-rule.ts`). */
  readonly isBuiltIn?: true
}

/** A named rule, as a policy has it. */
type StoredRule = Required<Omit<SignedRule, 'isBuiltIn'>>

/** A cleanup rule for images, and who signed it. */
export type SignedCleanupRule = CleanupRule & Required<Omit<SignedRule, keyof RetentionRule | 'isBuiltIn'>>

/** The rules of a namespace. */
export interface Policy extends PullPolicy {
  readonly scope: PolicyScope
  /** The retention rule without a name. */
  readonly purge?: PurgeRule | undefined
  /** The named ones, by name. */
  readonly retention: readonly StoredRule[]
  /** For images, by name. One with the name of a retention rule is that rule's part for tags. */
  readonly cleanup: readonly SignedCleanupRule[]
  readonly immutableTags: readonly string[]
  /** Paths that can get another content, as patterns below the scope. */
  readonly replaceable: readonly string[]
  /** How many people must sign a version. */
  readonly signersMin: number
  /** What new versions must be like. */
  readonly publish: PublishRules
}

export function readPolicy(reader: StateReader, scope: PolicyScope): Policy {
  return (
    readBody(reader, keys.policy(scope), decodePolicy) ?? {
      scope,
      signersMin: 1,
      publish: NO_PUBLISH_RULES,
      retention: [],
      cleanup: [],
      immutableTags: [],
      replaceable: [],
      ...NO_PULL_POLICY,
    }
  )
}

/** Returns whether something changed. @throws LIMIT_EXCEEDED */
export function changePolicy(
  { writer, index, counters }: Pick<ApplyContext, 'writer' | 'index' | 'counters'>,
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
  const { immutableTags = before.immutableTags, replaceable = before.replaceable } = change
  const sameTags = immutableTags.join() === before.immutableTags.join()
  const samePaths = replaceable.join() === before.replaceable.join()
  const ofPulls = changedPullPolicy(before, change, keyIdOf(publicKey), counters.logTimeMs)
  const samePulls = isSamePullPolicy(before, ofPulls)
  if (sameDays && sameRules && sameTags && samePaths && samePulls && signers === before.signersMin)
    return false
  const rule = { days, keyId: keyIdOf(publicKey), proofSha256: proofOfSignature(signature) }
  const purge = sameDays ? before.purge : days === 0 ? undefined : rule
  writePolicy(writer, {
    ...before,
    ...ofPulls,
    purge,
    signersMin: signers,
    publish,
    immutableTags,
    replaceable,
  })
  if (!sameTags) writer.put(keys.cleanupIndex(), encodeNumber(index))
  if (!sameRules) noteRuleChange(writer, index)
  return true
}

/** Returns whether something changed. @throws LIMIT_EXCEEDED, NAME_TAKEN */
export function changeRetention(
  context: ApplyContext,
  change: RetentionChange,
  { publicKey, signature }: SignedStatement,
): boolean {
  const { writer, index } = context
  const before = readPolicy(writer, change.namespace)
  const isNamed = ({ rule }: { readonly rule: string }) => rule === change.rule
  const [old, oldCleanup] = [before.retention.find(isNamed), before.cleanup.find(isNamed)]
  const retention = before.retention.filter((each) => each !== old)
  const cleanup = before.cleanup.filter((each) => each !== oldCleanup)
  const signed = { keyId: keyIdOf(publicKey), proofSha256: proofOfSignature(signature), setIndex: index }
  const stands = <Rule>(set: (Rule & typeof signed) | undefined, given: Rule, of: (rule: Rule) => Rule) =>
    set !== undefined && JSON.stringify(of(set)) === JSON.stringify(of(given)) && !isSuspended(writer, set)
  if (change.action === 'setRetentionRule') {
    const part = cleanupPartOf(change)
    if (old === undefined && oldCleanup !== undefined) throw otherKind(change, 'images')
    // Set again, a rule reaches the prefixes that were linked since.
    const isBeforeLink = linksIn(readAccessSettings(writer), change.namespace).some(
      (link) => !coversMadeAt(link, old?.setIndex),
    )
    const isPartSame = part === undefined ? oldCleanup === undefined : stands(oldCleanup, part, cleanupRuleOf)
    if (!isBeforeLink && isPartSame && stands<RetentionRule>(old, change, ruleOf)) return false
    retention.push({ ...ruleOf(change), ...signed })
    if (part !== undefined) cleanup.push({ ...part, ...signed })
  } else if (change.action === 'setCleanupRule') {
    if (old !== undefined) throw otherKind(change, 'packages')
    if (stands<CleanupRule>(oldCleanup, change, cleanupRuleOf)) return false
    cleanup.push({ ...cleanupRuleOf(change), ...signed })
  } else if (old === undefined && oldCleanup === undefined) return false
  const names = new Set([...retention, ...cleanup].map(({ rule }) => rule))
  if (names.size > LIMITS.retentionRulesMax) throw tooMany(change.namespace)
  for (const rules of [retention, cleanup]) rules.sort((a, b) => (a.rule < b.rule ? -1 : 1))
  // Also in a registry from which nobody downloads, the days count from now on.
  if (change.action !== 'removeRetentionRule') recordLastDownloads(context)
  const setsCleanup = cleanup.some(({ setIndex }) => setIndex === index)
  if (setsCleanup) writer.put(keys.cleanupIndex(), encodeNumber(index))
  writePolicy(writer, { ...before, retention, cleanup })
  return true
}

/** Only the name and the conditions, always in the same order. */
export function ruleOf(given: RetentionRule): RetentionRule {
  const { rule, keepLast, olderThanDays, notDownloadedDays, packages, versions, releases } = given
  return { rule, keepLast, olderThanDays, notDownloadedDays, packages, versions, releases }
}

/** All retention rules of a policy. The one without a name comes first. */
export function retentionRulesOf({ purge, retention }: Policy): readonly SignedRule[] {
  if (purge === undefined) return retention
  const { days, ...signed } = purge
  return [{ ...NO_CONDITIONS, rule: '', olderThanDays: days, ...signed }, ...retention]
}

/** Returns the links of a namespace. The whole registry has none. */
export function linksIn(settings: LinkSettings | undefined, scope: PolicyScope): NamespaceLink[] {
  return scope === EVERYWHERE ? [] : linksOf(settings, scope)
}

/** Whether a scope has any rule for versions or images, in force or not. One is enough to keep all defaults of the registry away. */
function hasRetention(policy: Policy): boolean {
  return retentionRulesOf(policy).length + policy.cleanup.length > 0
}

/**
 * Whether the defaults of the registry hold for a package or a repository: no scope around it has a rule. The namespaces of all linked
 * prefixes around it count, so a new link never hands a package to the defaults.
 */
export function followsDefaults(
  reader: StateReader,
  settings: LinkSettings | undefined,
  ref: AccessScope,
): boolean {
  const links = linksAround(settings, ref)
  if (links.some((link) => endsDefaults(reader, link))) return false
  const linked = links[0]?.namespace
  const others = scopesOf(settings, ref).filter((scope) => linked === undefined || scope !== linked)
  return !others.some((scope) => hasRetention(readPolicy(reader, scope)))
}

/** Whether the rules of a namespace keep the defaults away from a prefix that is linked to it. */
function endsDefaults(reader: StateReader, link: NamespaceLink): boolean {
  if (link.namespace === undefined) return false
  const policy = readPolicy(reader, link.namespace)
  if (!link.keepsDefaults) return hasRetention(policy)
  return [...policy.retention, ...policy.cleanup].some(({ setIndex }) => coversMadeAt(link, setIndex))
}

/** Returns the rules for the images of a namespace: its own, or else the defaults of the registry. */
export function cleanupRulesIn(reader: StateReader, namespace: QuotaScope): readonly SignedCleanupRule[] {
  const own = readPolicy(reader, namespace)
  return hasRetention(own) ? own.cleanup : readPolicy(reader, EVERYWHERE).cleanup
}

/** After a restore, named rules wait for an admin: they may have been removed since, or be the reason for the restore. */
export function isSuspended(reader: StateReader, { setIndex }: Pick<SignedRule, 'setIndex'>): boolean {
  return setIndex !== undefined && setIndex <= (readAccessSettings(reader)?.restoredIndex ?? 0)
}

function otherKind({ namespace, rule }: RetentionChange, of: 'packages' | 'images'): MarketplaceError {
  const name = formatPolicyScope(namespace)
  return new MarketplaceError({
    reason: 'NAME_TAKEN',
    field: 'arguments.rule',
    message: `the rule ${rule} of ${name} is for ${of}`,
    help: `use another name, or remove it first: ggen-market policy remove ${name} ${rule}`,
  })
}

function tooMany(scope: PolicyScope): MarketplaceError {
  const name = formatPolicyScope(scope)
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'arguments.rule',
    message: `${name} has ${LIMITS.retentionRulesMax} retention rules, the limit`,
    help: `remove one first: ggen-market policy remove ${name} RULE`,
    details: { limit: String(LIMITS.retentionRulesMax) },
  })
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
  const before = readPolicy(writer, scope)
  const purge = before.purge && stolen.has(before.purge.keyId) ? undefined : before.purge
  const retention = before.retention.filter(({ keyId }) => !stolen.has(keyId))
  const cleanup = before.cleanup.filter(({ keyId }) => !stolen.has(keyId))
  const accepted = before.accepted.filter(({ keyId }) => !stolen.has(keyId))
  if (purge !== before.purge || retention.length + cleanup.length + accepted.length < signedCount(before))
    writePolicy(writer, { ...before, purge, retention, cleanup, accepted })
}

function signedCount({ retention, cleanup, accepted }: Policy): number {
  return retention.length + cleanup.length + accepted.length
}

function writePolicy(writer: StateWriter, policy: Policy): void {
  const { scope, purge, signersMin, publish, retention, cleanup, immutableTags, replaceable } = policy
  // Each list at the end needs those before it.
  const forPulls = !isSamePullPolicy(policy, NO_PULL_POLICY)
  const forImages = cleanup.length + immutableTags.length + replaceable.length > 0 || forPulls
  const { licenses, names, required, minDependencyAgeDays } = publish
  const hasRules =
    licenses.length + names.length + required.length + minDependencyAgeDays + retention.length > 0
  if (purge === undefined && signersMin === 1 && !hasRules && !forImages)
    return writer.delete(keys.policy(scope))
  const out = bodyEncoder()
  out.optional(scope, (namespace) => out.text(namespace)).uint(signersMin)
  out.optional(purge, ({ days, keyId, proofSha256 }) => out.uint(days).hex(keyId, 8).hex(proofSha256, 32))
  for (const list of [licenses, names, required]) out.list(list, (entry) => out.text(entry))
  out.uint(minDependencyAgeDays)
  // Without named rules, a policy keeps the form of cluster version 3.
  if (retention.length > 0 || forImages) out.list(retention, (rule) => encodeRule(out, rule))
  if (forImages)
    out.list(cleanup, (rule) => encodeCleanupRule(out, rule)).list(immutableTags, (tag) => out.text(tag))
  if (replaceable.length > 0 || forPulls) out.list(replaceable, (pattern) => out.text(pattern))
  if (forPulls) encodePullPolicy(out, policy)
  writer.put(keys.policy(scope), out.view())
}

function encodeRule(out: Encoder, rule: StoredRule): void {
  out.text(rule.rule).uint(rule.keepLast).uint(rule.olderThanDays).uint(rule.notDownloadedDays)
  for (const list of [rule.packages, rule.versions]) out.list(list, (pattern) => out.text(pattern))
  out.bool(rule.releases).hex(rule.keyId, 8).hex(rule.proofSha256, 32).uint(rule.setIndex)
}

function decodeRule(input: Decoder): StoredRule {
  return {
    rule: input.text(),
    keepLast: input.uint(),
    olderThanDays: input.uint(),
    notDownloadedDays: input.uint(),
    packages: input.list(() => input.text()),
    versions: input.list(() => input.text()),
    releases: input.bool(),
    keyId: input.hex(8) as KeyId,
    proofSha256: input.hex(32) as Digest,
    setIndex: input.uint(),
  }
}

function encodeCleanupRule(out: Encoder, rule: SignedCleanupRule): void {
  out.text(rule.rule).uint(rule.keepLast).uint(rule.olderThanDays).uint(rule.notPulledDays)
  for (const list of [rule.repositories, rule.tags]) out.list(list, (pattern) => out.text(pattern))
  out.bool(rule.untagged).hex(rule.keyId, 8).hex(rule.proofSha256, 32).uint(rule.setIndex)
}

function decodeCleanupRule(input: Decoder): SignedCleanupRule {
  return {
    rule: input.text(),
    keepLast: input.uint(),
    olderThanDays: input.uint(),
    notPulledDays: input.uint(),
    repositories: input.list(() => input.text()),
    tags: input.list(() => input.text()),
    untagged: input.bool(),
    keyId: input.hex(8) as KeyId,
    proofSha256: input.hex(32) as Digest,
    setIndex: input.uint(),
  }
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
    retention: input.remaining === 0 ? [] : input.list(() => decodeRule(input)),
    cleanup: input.remaining === 0 ? [] : input.list(() => decodeCleanupRule(input)),
    immutableTags: input.remaining === 0 ? [] : input.list(() => input.text()),
    replaceable: input.remaining === 0 ? [] : input.list(() => input.text()),
    ...(input.remaining === 0 ? NO_PULL_POLICY : decodePullPolicy(input)),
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

  /** Log index of the newest change that may let cleanup remove more images; 0 if there was none. */
  get cleanupIndex(): number {
    return readNumber(this.reader, keys.cleanupIndex()) ?? 0
  }

  /** The plugins that all nodes run. */
  get plugins(): readonly StoredPlugin[] {
    return readPlugins(this.reader)
  }

  in(scope: PolicyScope): Policy {
    return readPolicy(this.reader, scope)
  }

  /** See {@link followsDefaults}. */
  followsDefaults(ref: AccessScope): boolean {
    return followsDefaults(this.reader, readAccessSettings(this.reader), ref)
  }

  /** See {@link cleanupRulesIn}. */
  cleanupIn(namespace: QuotaScope): readonly SignedCleanupRule[] {
    return cleanupRulesIn(this.reader, namespace)
  }

  isSuspended(rule: Pick<SignedRule, 'setIndex'>): boolean {
    return isSuspended(this.reader, rule)
  }

  /** The retention rules in force, of all scopes that have some. */
  retention(): Promise<{ readonly scope: PolicyScope; readonly rules: readonly SignedRule[] }[]> {
    return this.list().then((all) =>
      all.flatMap((policy) => {
        const rules = retentionRulesOf(policy).filter((rule) => !this.isSuspended(rule))
        return rules.length === 0 ? [] : [{ scope: policy.scope, rules }]
      }),
    )
  }

  /** The rules of all namespaces that have some, by name. */
  list(): Promise<Policy[]> {
    const range = { ...ranges.table(TABLE.policy), limit: POLICIES_MAX }
    return this.ranges.list(range, (key, body) => decodeBody(key, body, decodePolicy))
  }
}
