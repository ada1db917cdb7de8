import type {
  CargoDependency,
  CargoIndexMetadata,
  IndexMetadata,
  NpmIndexMetadata,
} from '../model/index-metadata.js'
import type { DescribedVersion, TakenDownCrate } from '../model/package-description.js'
import { parseVersion } from '../model/version.js'
import { releaseFileFromMessage, releaseFileToMessage } from './file-message.js'
import { type Received, required, type Sent, textOrAbsent, toEnum } from './message.js'
import { packageVersionFromMessage, packageVersionToMessage, toBuffer } from './metadata-message.js'

export function describedVersionToMessage({
  version,
  facts,
  npmSignature,
  npmManifest = '',
  publisher = '',
  isFromJob,
  files = [],
}: DescribedVersion): Sent<'DescribedVersion'> {
  return {
    version: packageVersionToMessage(version),
    npm: facts.npm === undefined ? null : npmToMessage(facts.npm),
    cargo: facts.cargo === undefined ? null : cargoToMessage(facts.cargo),
    npmManifest,
    publisher,
    isFromJob: isFromJob === true,
    files: files.map(releaseFileToMessage),
    npmSignature:
      npmSignature === undefined
        ? null
        : { publicKey: toBuffer(npmSignature.publicKey), signature: toBuffer(npmSignature.signature) },
  }
}

/** @throws INVALID_ARGUMENT and other reasons, if the server sent something that this build does not understand */
export function describedVersionFromMessage(message: Received<'DescribedVersion'>): DescribedVersion {
  const { npm, cargo } = message
  const facts: IndexMetadata = {
    npm: npm ?? undefined,
    cargo: cargo === null ? undefined : cargoFromMessage(cargo),
  }
  return {
    version: packageVersionFromMessage(required(message.version, 'versions.version')),
    facts,
    npmSignature: message.npmSignature ?? undefined,
    npmManifest: textOrAbsent(message.npmManifest),
    publisher: textOrAbsent(message.publisher),
    ...(message.files.length > 0 && { files: message.files.map(releaseFileFromMessage) }),
    ...(message.isFromJob && { isFromJob: true }),
  }
}

export function takenDownCrateToMessage(crate: TakenDownCrate): Sent<'TakenDownCrate'> {
  return { ...crate, cargo: cargoToMessage(crate.cargo) }
}

/** @throws INVALID_ARGUMENT, INVALID_VERSION */
export function takenDownCrateFromMessage(message: Received<'TakenDownCrate'>): TakenDownCrate {
  const cargo = cargoFromMessage(required(message.cargo, 'taken_down_crates.cargo'))
  return { ...message, version: parseVersion(message.version), cargo }
}

function npmToMessage(npm: NpmIndexMetadata): Sent<'NpmManifest'> {
  return {
    ...npm,
    dependencies: [...npm.dependencies],
    optionalDependencies: [...npm.optionalDependencies],
    peerDependencies: [...npm.peerDependencies],
    optionalPeers: [...npm.optionalPeers],
    bundled: [...npm.bundled],
    bin: [...npm.bin],
    engines: [...npm.engines],
    os: [...npm.os],
    cpu: [...npm.cpu],
    libc: [...npm.libc],
  }
}

const KINDS = {
  normal: 'CARGO_DEPENDENCY_KIND_NORMAL',
  dev: 'CARGO_DEPENDENCY_KIND_DEV',
  build: 'CARGO_DEPENDENCY_KIND_BUILD',
} as const satisfies Record<CargoDependency['kind'], string>

const KIND_OF = new Map<string, CargoDependency['kind']>([
  ['CARGO_DEPENDENCY_KIND_UNSPECIFIED', 'normal'],
  [KINDS.normal, 'normal'],
  [KINDS.dev, 'dev'],
  [KINDS.build, 'build'],
])

function cargoToMessage({
  dependencies,
  features,
  links,
  rustVersion,
}: CargoIndexMetadata): Sent<'CargoManifest'> {
  return {
    dependencies: dependencies.map((each) => ({
      ...each,
      package: each.package ?? '',
      kind: KINDS[each.kind],
      target: each.target ?? '',
      features: [...each.features],
      registryIndex: each.registryIndex ?? '',
    })),
    features: features.map(({ name, enables }) => ({ name, enables: [...enables] })),
    links: links ?? '',
    rustVersion: rustVersion ?? '',
  }
}

function cargoFromMessage(message: Received<'CargoManifest'>): CargoIndexMetadata {
  return {
    dependencies: message.dependencies.map((each) => ({
      ...each,
      package: textOrAbsent(each.package),
      kind: toEnum(KIND_OF, each.kind, 'versions.cargo.dependencies.kind'),
      target: textOrAbsent(each.target),
      registryIndex: textOrAbsent(each.registryIndex),
    })),
    features: message.features,
    links: textOrAbsent(message.links),
    rustVersion: textOrAbsent(message.rustVersion),
  }
}
