import { DecodeError, Decoder, Encoder } from './codec.js'
import { MarketplaceError } from './error.js'
import { ARCHIVE_MANAGERS, type ArchiveManager } from './format.js'
import { LIMITS } from './limit.js'

/** A name in a manifest and what it stands for there. Lists of these are sorted by name. */
export interface NamedText {
  readonly name: string
  readonly value: string
}

/** What npm clients read from a version's document, beside the metadata of this registry. */
export interface NpmIndexMetadata {
  /** Packages and requirements as written: also aliases, tags and addresses, which the metadata of this registry cannot express. */
  readonly dependencies: readonly NamedText[]
  readonly optionalDependencies: readonly NamedText[]
  readonly peerDependencies: readonly NamedText[]
  /** Names of the peer dependencies that may be missing. */
  readonly optionalPeers: readonly string[]
  /** Names of the dependencies that are inside the package. */
  readonly bundled: readonly string[]
  /** Commands, and their files in the package. */
  readonly bin: readonly NamedText[]
  /** Required versions of node, npm …, as written. */
  readonly engines: readonly NamedText[]
  /** Also exclusions such as `!win32`. */
  readonly os: readonly string[]
  readonly cpu: readonly string[]
  readonly libc: readonly string[]
  /** Whether installing the package runs code of it. */
  readonly hasInstallScript: boolean
  /** Whether the package has an `npm-shrinkwrap.json`, which fixes the versions of its dependencies. */
  readonly hasShrinkwrap: boolean
  /** Files in the package, and their size. */
  readonly fileCount: number
  readonly unpackedBytes: number
}

/** One dependency in the manifest of a crate. */
export interface CargoDependency {
  /** Its name in the code of the crate. */
  readonly name: string
  /** Its name in the registry, if that is another one. */
  readonly package: string | undefined
  readonly requirement: string
  readonly kind: CargoDependencyKind
  /** Platform or `cfg(…)` expression that needs it. Undefined: all do. */
  readonly target: string | undefined
  readonly optional: boolean
  readonly defaultFeatures: boolean
  readonly features: readonly string[]
  /** Address of the index of its registry. Undefined: crates.io. */
  readonly registryIndex: string | undefined
}

/** A kind is stored as its position in this list. */
const CARGO_DEPENDENCY_KINDS = ['normal', 'dev', 'build'] as const
export type CargoDependencyKind = (typeof CARGO_DEPENDENCY_KINDS)[number]

/** What cargo reads from a crate's line in the index, beside the metadata of this registry. */
export interface CargoIndexMetadata {
  readonly dependencies: readonly CargoDependency[]
  readonly features: readonly { readonly name: string; readonly enables: readonly string[] }[]
  /** Name of the native library that the crate links to. Only one crate in a build may have it. */
  readonly links: string | undefined
  readonly rustVersion: string | undefined
}

/**
 * What package managers need to know of a manifest before they fetch the package. It follows from the signed archive, so it is not signed
 * itself. A package may have a manifest for both.
 */
export interface IndexMetadata extends Readonly<Record<ArchiveManager, unknown>> {
  readonly npm: NpmIndexMetadata | undefined
  readonly cargo: CargoIndexMetadata | undefined
}

type NoIndexMetadata = Record<ArchiveManager, undefined>
export const NO_INDEX_METADATA = Object.fromEntries(
  ARCHIVE_MANAGERS.map((id) => [id, undefined]),
) as NoIndexMetadata

/** First byte of encoded index metadata. A log may hold that of a newer version only from a new cluster version on. */
const INDEX_METADATA_VERSION = 1

/** @throws LIMIT_EXCEEDED */
export function encodeIndexMetadata({ npm, cargo }: IndexMetadata): Uint8Array {
  const out = new Encoder(1_024).byte(INDEX_METADATA_VERSION)
  const text = (value: string) => out.text(value)
  const named = ({ name, value }: NamedText) => out.text(name).text(value)
  out.optional(npm, (facts) => {
    out.list(facts.dependencies, named).list(facts.optionalDependencies, named)
    out.list(facts.peerDependencies, named).list(facts.optionalPeers, text).list(facts.bundled, text)
    out.list(facts.bin, named).list(facts.engines, named)
    out.list(facts.os, text).list(facts.cpu, text).list(facts.libc, text)
    out.bool(facts.hasInstallScript).bool(facts.hasShrinkwrap)
    out.uint(facts.fileCount).uint(facts.unpackedBytes)
  })
  out.optional(cargo, ({ dependencies, features, links, rustVersion }) => {
    out.list(dependencies, (each) => encodeCargoDependency(out, each))
    out.list(features, ({ name, enables }) => out.text(name).list(enables, text))
    out.optional(links, text).optional(rustVersion, text)
  })
  const bytes = out.finish()
  if (bytes.length <= LIMITS.factsBytesMax) return bytes
  throw new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'manifest',
    message: `dependencies, features and commands of the manifest take ${bytes.length} bytes, the limit is ${LIMITS.factsBytesMax}`,
    help: 'split the package, or name fewer features',
  })
}

function encodeCargoDependency(out: Encoder, each: CargoDependency): void {
  const text = (value: string) => out.text(value)
  out.text(each.name).optional(each.package, text)
  out.text(each.requirement).byte(CARGO_DEPENDENCY_KINDS.indexOf(each.kind)).optional(each.target, text)
  out.bool(each.optional).bool(each.defaultFeatures).list(each.features, text)
  out.optional(each.registryIndex, text)
}

function decodeCargoDependency(input: Decoder): CargoDependency {
  const text = () => input.text()
  const [name, renamed, requirement] = [input.text(), input.optional(text), input.text()]
  const kind = CARGO_DEPENDENCY_KINDS[input.byte()]
  if (kind === undefined) throw new DecodeError('kind of a dependency')
  return {
    name,
    package: renamed,
    requirement,
    kind,
    target: input.optional(text),
    optional: input.bool(),
    defaultFeatures: input.bool(),
    features: input.list(text),
    registryIndex: input.optional(text),
  }
}

/** @throws DecodeError */
export function decodeIndexMetadata(bytes: Uint8Array): IndexMetadata {
  const input = new Decoder(bytes)
  const version = input.byte()
  if (version !== INDEX_METADATA_VERSION) throw new DecodeError(`facts of version ${version}`)
  const text = () => input.text()
  const named = () => ({ name: input.text(), value: input.text() })
  const facts = {
    npm: input.optional(() => ({
      dependencies: input.list(named),
      optionalDependencies: input.list(named),
      peerDependencies: input.list(named),
      optionalPeers: input.list(text),
      bundled: input.list(text),
      bin: input.list(named),
      engines: input.list(named),
      os: input.list(text),
      cpu: input.list(text),
      libc: input.list(text),
      hasInstallScript: input.bool(),
      hasShrinkwrap: input.bool(),
      fileCount: input.uint(),
      unpackedBytes: input.uint(),
    })),
    cargo: input.optional(() => ({
      dependencies: input.list(() => decodeCargoDependency(input)),
      features: input.list(() => ({ name: input.text(), enables: input.list(text) })),
      links: input.optional(text),
      rustVersion: input.optional(text),
    })),
  }
  input.end()
  return facts
}
