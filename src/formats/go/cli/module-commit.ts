// How Go maps commits to versions: https://go.dev/ref/mod#vcs-pseudo.
import type { Version } from '../../../model/version.js'
import { type Retraction, readGoMod } from '../archive/go-mod.js'
import { GO_VERSIONS, isCanonical, isPseudoVersion, majorProblem } from '../model/go-versions.js'
import { majorOfPath } from '../model/module-path.js'
import { formatPseudoVersion, majorOf, type PseudoVersion, REVISION_LENGTH } from '../model/pseudo-version.js'
import type { GitCheckout } from './git-checkout.js'

/** A tag that stands for a version. */
export interface VersionTag {
  readonly version: Version
  /** False for a tag with build metadata, such as `v1.2.0+build5`. That can only be the base of a pseudo-version. */
  readonly isExact: boolean
}

/** Returns the versions in the tags of a module, the lowest first. @param prefix what those tags begin with */
export function versionTags(tags: Iterable<string>, prefix: string): VersionTag[] {
  const found: VersionTag[] = []
  for (const tag of tags) {
    if (!tag.startsWith(prefix) || isPseudoVersion(tag)) continue
    const name = tag.slice(prefix.length)
    const version = name.replace(/\+[\dA-Za-z-]+(\.[\dA-Za-z-]+)*$/, '')
    if (isCanonical(version)) found.push({ version, isExact: version === name })
  }
  return found.sort((one, other) => GO_VERSIONS.compare(one.version, other.version))
}

export function withoutMajor(module: string): string {
  return majorOfPath(module) === undefined ? module : module.replace(/[./]v\d+(-unstable)?$/, '')
}

/** A module as one commit has it. */
export class ModuleCommit {
  /** @param module the path of the module in this commit */
  private constructor(
    private readonly checkout: GitCheckout,
    readonly hash: string,
    readonly module: string,
    readonly hasGoMod: boolean,
    private readonly tagPrefix: string,
  ) {}

  /** @param current the path of the module in the checkout */
  static async of(checkout: GitCheckout, hash: string, current: string): Promise<ModuleCommit> {
    const goMod = await checkout.goMod(hash)
    // Only a go.mod can give a path its /v2. The paths of gopkg.in always end with a major version.
    const implied = goMod !== undefined || current.startsWith('gopkg.in/') ? current : withoutMajor(current)
    const { module = implied } = readGoMod(goMod ?? '')
    return new ModuleCommit(checkout, hash, module, goMod !== undefined, checkout.tagPrefix(current))
  }

  get revision(): string {
    return this.hash.slice(0, REVISION_LENGTH)
  }

  /** Returns a version as the module can have it here, which may be with `+incompatible`. Undefined if its major version does not fit. */
  async fitted(version: Version): Promise<Version | undefined> {
    if (majorProblem(this.module, version) === undefined) return version
    const incompatible = `${version}+incompatible`
    if (this.hasGoMod || !isCanonical(incompatible)) return undefined
    if (majorProblem(this.module, incompatible) !== undefined) return undefined
    // The tags of a major version belong to the module in the folder of that name.
    const hasOwnFolder = (await this.checkout.goMod(this.hash, `${majorOf(version)}/`)) !== undefined
    return hasOwnFolder ? undefined : incompatible
  }

  /** Lists the versions that the commit is tagged with, the lowest first. */
  async taggedVersions(): Promise<Version[]> {
    const tags = versionTags(await this.checkout.tags('--points-at', this.hash), this.tagPrefix)
    return tags.filter(({ isExact }) => isExact).map(({ version }) => version)
  }

  /** Lists the versions that the commit and its ancestors are tagged with, the lowest first. */
  async earlierVersions(): Promise<Version[]> {
    const tags = versionTags(await this.checkout.tags('--merged', this.hash), this.tagPrefix)
    return tags.map(({ version }) => version)
  }

  /** Returns the version that Go gives the commit by its own tags; undefined if it gets a pseudo-version. */
  async taggedVersion(): Promise<Version | undefined> {
    const highest = await this.#highestUsable(await this.taggedVersions())
    return highest && this.fitted(highest)
  }

  /** The result is Go's only if the clone has the whole history and all tags. */
  async pseudoVersion(): Promise<Version> {
    const base = await this.#highestUsable(await this.earlierVersions())
    const major = majorOfPath(this.module) ?? 'v0'
    const version = formatPseudoVersion({ major, base, ...(await this.stamp()) })
    return (await this.fitted(version)) ?? version
  }

  /** Returns what every pseudo-version of the commit ends with. */
  async stamp(): Promise<Pick<PseudoVersion, 'time' | 'revision'>> {
    const made = await this.checkout.commitTime(this.hash)
    const time = made.toISOString().replace(/\.\d+|\D/g, '')
    return { time, revision: this.revision }
  }

  /** Returns the highest of some versions that fits the module and is not retracted. */
  async #highestUsable(lowestFirst: readonly Version[]): Promise<Version | undefined> {
    if (lowestFirst.length === 0) return undefined
    const retractions = await this.#retractions()
    for (const version of lowestFirst.toReversed()) {
      if (retractions.some((each) => isRetractedBy(each, version))) continue
      if ((await this.fitted(version)) !== undefined) return version
    }
    return undefined
  }

  /** Go reads them in the latest version of the whole repository, which may be younger than the commit. */
  async #retractions(): Promise<readonly Retraction[]> {
    const versions = versionTags(await this.checkout.tags(), this.tagPrefix)
      .filter(({ version, isExact }) => isExact && majorProblem(this.module, version) === undefined)
      .map(({ version }) => version)
    const latest = versions.findLast((version) => !GO_VERSIONS.isPrerelease(version)) ?? versions.at(-1)
    if (latest === undefined) return []
    const tag = `refs/tags/${this.tagPrefix}${latest}`
    const major = majorOfPath(this.module)
    const inOwnFolder = major && (await this.checkout.goMod(tag, `${this.tagPrefix}${major}/`))
    const goMod = inOwnFolder ?? (await this.checkout.goMod(tag, this.tagPrefix))
    const { module = '', retractions } = readGoMod(goMod ?? '')
    return majorOfPath(module) === major ? retractions : []
  }
}

function isRetractedBy({ low, high }: Retraction, version: Version): boolean {
  if (!isCanonical(low) || !isCanonical(high)) return false
  return GO_VERSIONS.compare(low, version) <= 0 && GO_VERSIONS.compare(version, high) <= 0
}
