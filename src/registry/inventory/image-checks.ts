import { holderOf, publishes } from '../../access/authority.js'
import { displayNamespace } from '../../access/display-name.js'
import { EVERYWHERE } from '../../access/policy-scope.js'
import { hasPullRules, needsScan, type PullRules } from '../../access/pull-rules.js'
import { isScanner, isScannerKey } from '../../access/token-abilities.js'
import { signsImage } from '../../formats/oci/archive/cosign.js'
import { SEVERITIES } from '../../model/advisory.js'
import { counted } from '../../model/count.js'
import { MarketplaceError, unlessRefused } from '../../model/error.js'
import type { ImageManifest } from '../../model/image.js'
import { formatImage, type ManifestReference, type RepositoryRef } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import type { KeyId } from '../../model/metadata.js'
import type { StateView } from '../../state/state-view.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { readWhole } from '../image/manifest-bytes.js'
import { LongWork } from '../long-work.js'
import { attachmentsOf, type Relations } from './attachments.js'
import { componentsIn } from './component-lists.js'
import { acceptancesFor } from './findings.js'
import type { AttachedSbom } from './inventory.js'

export type CheckContext = Pick<RegistryContext, 'inventory' | 'blobs' | 'clock'>

/** The rules of a namespace, or of the whole registry. */
export interface ScopedRules extends PullRules {
  readonly scope: RepositoryRef['namespace'] | typeof EVERYWHERE
}

/** Why an image cannot be pulled. */
export interface BrokenRule {
  /** As the option of `policy set` is called. */
  readonly rule: 'pull-signed-by' | 'pull-scanned' | 'pull-max-severity'
  /** It names the rule. */
  readonly message: string
  readonly help: string
}

/** Both hold. */
export function pullRulesOf(view: StateView, ref: RepositoryRef): ScopedRules[] {
  const scopes = [ref.namespace, EVERYWHERE] as const
  return scopes.map((scope) => ({ ...view.policies.in(scope).pull, scope })).filter(hasPullRules)
}

/** Judges the images of one view, for one call. */
export class ImageChecks {
  readonly nowMs: number
  readonly #scanners = new Map<KeyId, boolean>()

  constructor(
    private readonly context: CheckContext,
    private readonly view: StateView,
    private readonly work: LongWork,
  ) {
    this.nowMs = Math.max(view.logTimeMs, context.clock.wallMs())
  }

  /** Returns the relations of a repository. Looking them up counts towards the time limit of the call. */
  relationsIn(ref: RepositoryRef): Relations {
    return this.context.inventory.relations.of(this.view, ref, this.work)
  }

  /** Whether only keys with the right to scan brought an SBOM. It stays so when a token expires. */
  isFromScanner({ keyIds }: AttachedSbom): boolean {
    return keyIds.every((keyId) => this.#isScanner(keyId))
  }

  /** Returns the first rule that a manifest breaks. An index breaks those that one of its images breaks. @throws as `ManifestRoles.of`; DEADLINE */
  async brokenRule(
    ref: RepositoryRef,
    relations: Relations,
    manifest: ImageManifest,
    rules: readonly ScopedRules[],
  ): Promise<BrokenRule | undefined> {
    for (const image of await this.imagesIn(relations, manifest))
      for (const each of rules) {
        const broken =
          (await this.#unsigned(relations, image, each)) ?? (await this.#unsafe(ref, relations, image, each))
        if (broken !== undefined) return broken
      }
    return undefined
  }

  /** Returns the manifest itself if it is an image, or the images of an index. */
  async imagesIn(relations: Relations, manifest: ImageManifest): Promise<ImageManifest[]> {
    const all = new Map([[manifest.digest, manifest]])
    const images: ImageManifest[] = []
    for (const each of all.values()) {
      await this.work.step()
      for (const child of each.manifests.flatMap((digest) => relations.manifest(digest) ?? []))
        all.set(child.digest, child)
      if (await this.context.inventory.roles.isImage(each.digest)) images.push(each)
    }
    return images
  }

  /** @param keys as in {@link PullRules.signedBy} */
  async isSigned(relations: Relations, image: ImageManifest, keys: readonly string[]): Promise<boolean> {
    const { roles } = this.context.inventory
    for (const { manifest, subject } of await attachmentsOf(relations, roles, image))
      for (const layer of (await roles.of(manifest.digest)).signatures) {
        await this.work.step()
        if (!manifest.blobs.includes(layer.digest)) continue
        if (signsImage(layer, await readWhole(this.context, layer.digest), subject, keys)) return true
      }
    return false
  }

  async #unsigned(
    relations: Relations,
    image: ImageManifest,
    { scope, signedBy }: ScopedRules,
  ): Promise<BrokenRule | undefined> {
    if (signedBy.length === 0 || (await this.isSigned(relations, image, signedBy))) return undefined
    const help = 'a publisher can sign it: cosign sign --key KEY IMAGE'
    return broken('pull-signed-by', scope, 'it has no signature by a key of the rule', help)
  }

  async #unsafe(
    ref: RepositoryRef,
    relations: Relations,
    image: ImageManifest,
    rules: ScopedRules,
  ): Promise<BrokenRule | undefined> {
    if (!needsScan(rules)) return undefined
    const { inventory } = this.context
    const { scope, severityMax } = rules
    const sboms = (await inventory.sbomsOf(relations, image)).filter((each) => this.isFromScanner(each))
    if (!isScanned(sboms)) {
      const problem = sboms[0]?.list.problem
      const why =
        problem === undefined ? 'it is not scanned' : `it is not scanned, because its SBOM ${problem}`
      const help = 'wait for the scanner, or ask an admin to run `ggen-market scan`'
      return broken(rules.scanned ? 'pull-scanned' : 'pull-max-severity', scope, why, help)
    }
    if (severityMax === '') return undefined
    const acceptanceOf = acceptancesFor(this.view, ref, this.nowMs)
    const findings = await inventory.findings.of(this.view, componentsIn(sboms), this.work)
    const above = findings.filter(
      ({ advisory }) =>
        SEVERITIES.indexOf(advisory.severity) > SEVERITIES.indexOf(severityMax) && !acceptanceOf(advisory),
    )
    const [worst] = above
    if (worst === undefined) return undefined
    const example = `${worst.advisory.id} in ${worst.component.name} ${worst.component.version}`
    const why = `it has ${counted(above.length, 'vulnerability', 'vulnerabilities')} above ${severityMax}, such as ${example}`
    return broken(
      'pull-max-severity',
      scope,
      why,
      'build it anew with fixed versions, or ask an owner: ggen-market policy accept',
    )
  }

  #isScanner(keyId: KeyId): boolean {
    const known = this.#scanners.get(keyId)
    if (known !== undefined) return known
    const found = isScannerKey(this.view.accessFacts(this.nowMs), keyId)
    this.#scanners.set(keyId, found)
    return found
  }
}

/** An image of whose SBOMs none can be read is not scanned. */
export function isScanned(sboms: readonly AttachedSbom[]): boolean {
  return sboms.some(({ list }) => list.problem === undefined)
}

function broken(
  rule: BrokenRule['rule'],
  scope: ScopedRules['scope'],
  why: string,
  help: string,
): BrokenRule {
  const whose = scope === EVERYWHERE ? 'the registry' : displayNamespace(scope)
  return { rule, message: `the rule ${rule} of ${whose} refuses it: ${why}`, help }
}

/** Applies the rules for pulls. Scanners and the repository's publishers pull every image. @throws PULL_REFUSED, DEADLINE, and as `ManifestRoles.of` */
export async function checkPull(
  context: CheckContext,
  view: StateView,
  { ref, reference, manifest }: { ref: RepositoryRef; reference: ManifestReference; manifest: ImageManifest },
  options: CallOptions,
): Promise<void> {
  const rules = pullRulesOf(view, ref)
  if (rules.length === 0) return
  const checks = new ImageChecks(
    context,
    view,
    new LongWork(context.clock, 'the check of the image', LIMITS.advisoriesMs, options),
  )
  if (isExempt(view, ref, options.caller?.holder?.keyId, checks.nowMs)) return
  const found = await checks.brokenRule(ref, checks.relationsIn(ref), manifest, rules)
  if (found === undefined) return
  throw new MarketplaceError({
    reason: 'PULL_REFUSED',
    message: `${formatImage(ref, reference)} cannot be pulled, ${found.message}`,
    help: found.help,
    details: { rule: found.rule },
  })
}

function isExempt(view: StateView, ref: RepositoryRef, keyId: KeyId | undefined, nowMs: number): boolean {
  const facts = view.accessFacts(nowMs)
  const holder = keyId && unlessRefused(() => holderOf(facts, keyId))
  if (holder === undefined) return false
  const owners = view.owners.of(ref)
  const areSeparate = ref.namespace !== undefined && owners?.scope.name !== undefined
  return (
    isScanner(facts, holder) || publishes(facts, holder, ref, { keyIds: owners?.keyIds ?? [], areSeparate })
  )
}
