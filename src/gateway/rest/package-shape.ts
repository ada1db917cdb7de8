import type { Owner, PackageAnswer, VersionAnswer } from '../../interface/registry.js'
import { bytesToBase64 } from '../../model/codec.js'
import { type ContentHash, sha256Hash } from '../../model/content-hash.js'
import type { NamedText } from '../../model/index-metadata.js'
import type { Dependency, PackageVersion, Signature } from '../../model/metadata.js'
import { versionsOf } from '../../model/name-prefix.js'
import type { DescribedFile, DescribedVersion } from '../../model/package-description.js'
import type { PackageId, PackageRef } from '../../model/package-id.js'
import type { PackageSummary, VersionSummary } from '../../model/summary.js'
import { releaseFilePath } from './package-path.js'
import {
  bytes,
  choice,
  count,
  flag,
  list,
  map,
  object,
  optional,
  text,
  time,
  type ValueOf,
} from './schema.js'

const VERSION = 'Semver, or PEP 440 for Python.'

const refFields = {
  namespace: optional(text('Absent if the package has none.')),
  name: text('Without the namespace. That of a Python package begins with `pypi:`.'),
}
export const refShape = object('PackageRef', 'Names a package.', refFields)
export const idShape = object('PackageId', 'Names a version.', { ...refFields, version: text(VERSION) })

export const hashShape = object('ContentHash', 'Hash of the archive.', {
  algorithm: choice('The algorithm.', ['sha256', 'blake3']),
  digest: text('Lower-case hex.'),
})

/** What every description of a version says about its fate. */
const stateFields = {
  contentHash: optional(hashShape),
  publishedAt: time('When it was first published, in whichever registry that was.'),
  yanked: flag('Whether new projects pass over it.'),
  deprecated: optional(text('What its owner says to those who use it.')),
}

/** What a description of one version says beside that. */
const versionStateFields = {
  ...stateFields,
  registeredAt: optional(time('When it came to this registry. Absent if it was first published here.')),
}

export const versionSummaryShape = object('VersionSummary', 'A version in a list.', {
  id: idShape,
  sizeBytes: count('Of the archive. 0 if there is none.'),
  ...versionStateFields,
  yankReason: optional(text('Why it is yanked.')),
})

export const packageSummaryShape = object(
  'PackageSummary',
  'A package in a list, as its latest version describes it.',
  {
    id: idShape,
    kind: text('Such as library or tool.'),
    description: optional(text('In a sentence.')),
    license: optional(text('SPDX expression.')),
    keywords: list('As the author chose them.', text('A keyword.')),
    ...stateFields,
  },
)

export const npmShape = object('NpmFacts', 'What npm reads in package.json before it installs the version.', {
  bin: map('Files in the package, by command.', text('A file.')),
  engines: map('Required versions, such as those of node.', text('A requirement.')),
  os: list('Systems that it runs on. `!` excludes one.', text('A system.')),
  cpu: list('Processors that it runs on. `!` excludes one.', text('A processor.')),
  hasInstallScript: flag('Whether installing it runs its code.'),
  fileCount: count('Files in the package.'),
  unpackedBytes: count('Their size.'),
})

export const cargoShape = object(
  'CargoFacts',
  'What cargo reads in Cargo.toml before it downloads the version.',
  {
    rustVersion: optional(text('Oldest release of Rust that builds it.')),
    links: optional(text('The native library that it links to.')),
    features: map('What each feature enables.', list('Features and dependencies.', text('One of them.'))),
  },
)

const signatureShape = object('Signature', 'A signature.', {
  keyId: text('Names the public key.'),
  algorithm: choice('The algorithm.', ['ed25519']),
  value: bytes('64 bytes.'),
})

const filesField = optional(
  list(
    'Of a Python package, which has these instead of one archive.',
    object('ReleaseFile', 'A wheel or a source archive. It never changes.', {
      name: text('Such as `demo-1.0-py3-none-any.whl`.'),
      path: text('Where to download it, below the address of the gateway.'),
      sha256: text('Lower-case hex.'),
      sizeBytes: count('Its size.'),
      addedAt: time('When it came to this registry.'),
      publisher: optional(text('The account of its first signer, or else the id of that key.')),
      requiresPython: optional(text('The versions of Python that it runs on.')),
      signatures: list('Of its name, package, hash and size.', signatureShape),
    }),
  ),
)

const packageVersionShape = object('PackageVersion', 'A version of a package.', {
  version: text(VERSION),
  sizeBytes: count('Of the archive. 0 if there is none.'),
  ...versionStateFields,
  yankReason: optional(text('Why it is yanked.')),
  npm: optional(npmShape),
  cargo: optional(cargoShape),
  files: filesField,
})

export const packageShape = object('Package', 'A package with all its versions.', {
  ...refFields,
  kind: text('Such as library or tool.'),
  description: optional(text('Of the latest version, like the next fields.')),
  license: optional(text('SPDX expression.')),
  homepage: optional(text('Address of its page.')),
  repository: optional(text('Address of its source.')),
  keywords: list('As the author chose them.', text('A keyword.')),
  tags: map('Versions by tag. There is always `latest`.', text(VERSION)),
  owners: list(
    'Keys that may publish and change the package.',
    object('PackageOwner', 'An owner.', {
      keyId: text('Names a public key.'),
      account: optional(text('Whose key it is.')),
    }),
  ),
  versions: list('The highest one first. Unpublished ones are left out.', packageVersionShape),
})

const dependencyShape = object('Dependency', 'A package that a version needs.', {
  ...refFields,
  requirement: text('Versions that fit, such as `^1.2`.'),
  kind: choice('When it is needed.', ['normal', 'optional', 'peer', 'build', 'dev']),
  originalRequirement: optional(text('The requirement as it is in the manifest, if it was translated.')),
})

export const versionShape = object(
  'Version',
  'Everything about one version. Its signatures can be checked with it.',
  {
    id: idShape,
    kind: text('Such as library or tool.'),
    description: optional(text('In a sentence.')),
    authors: list('As the manifest names them.', text('An author.')),
    license: optional(text('SPDX expression.')),
    repository: optional(text('Address of its source.')),
    homepage: optional(text('Address of its page.')),
    keywords: list('As the author chose them.', text('A keyword.')),
    categories: list('As the author chose them.', text('A category.')),
    language: optional(text('Programming language.')),
    capabilities: list('What it can do, for programs that look for it.', text('A capability.')),
    dependencies: list('What it needs.', dependencyShape),
    readmeSha256: optional(text('Hash of the readme, in lower-case hex.')),
    sizeBytes: count('Of the archive. 0 if there is none.'),
    ...versionStateFields,
    yankReason: optional(text('Why it is yanked.')),
    files: filesField,
    signatures: list('Of the signed form.', signatureShape),
    publicKeys: list('That the signatures refer to.', bytes('32 bytes.')),
    resembles: list('Popular packages of other owners with almost the same name.', refShape),
  },
)

export const ownerShape = object('Owner', 'A key that may publish and change a package.', {
  keyId: text('Names the key.'),
  publicKey: bytes('32 bytes.'),
})

/** JSON leaves out what is undefined. */
export function formatRef({ namespace, name }: PackageRef): ValueOf<typeof refShape> {
  return { namespace, name }
}

export function formatId({ namespace, name, version }: PackageId): ValueOf<typeof idShape> {
  return { namespace, name, version }
}

export function formatHash(hash: ContentHash | undefined): ValueOf<typeof hashShape> | undefined {
  return hash && { algorithm: hash.algorithm, digest: hash.digest }
}

export function formatTime(ms: number): string {
  return new Date(ms).toISOString()
}

export function formatOwner({ keyId, publicKey }: Owner): ValueOf<typeof ownerShape> {
  return { keyId, publicKey: bytesToBase64(publicKey) }
}

export function formatVersionSummary(summary: VersionSummary): ValueOf<typeof versionSummaryShape> {
  return { id: formatId(summary.id), ...formatState(summary) }
}

/** What every description of a version says about its archive and its fate. */
function formatState(state: Omit<VersionSummary, 'id'>) {
  const { sizeBytes, contentHash, publishedAtMs, registeredAtMs, yanked, yankReason, deprecated } = state
  return {
    sizeBytes,
    contentHash: formatHash(contentHash),
    publishedAt: formatTime(publishedAtMs),
    registeredAt: registeredAtMs === undefined ? undefined : formatTime(registeredAtMs),
    yanked,
    yankReason,
    deprecated,
  }
}

function formatStateOf({ content, ...version }: PackageVersion) {
  return formatState({
    ...version,
    sizeBytes: content?.sizeBytes ?? 0,
    contentHash: content && sha256Hash(content.sha256),
  })
}

export function formatPackageSummary(summary: PackageSummary): ValueOf<typeof packageSummaryShape> {
  const { id, kind, description, license, keywords, publishedAtMs, contentHash, yanked, deprecated } = summary
  return {
    id: formatId(id),
    kind,
    description,
    license,
    keywords,
    contentHash: formatHash(contentHash),
    publishedAt: formatTime(publishedAtMs),
    yanked,
    deprecated,
  }
}

export function formatPackage({ ref, tags, owners, versions }: PackageAnswer): ValueOf<typeof packageShape> {
  const latest = tags.find(({ name }) => name === 'latest')?.version
  const { identity } = versionsOf(ref)
  const newest =
    versions.find(
      ({ version: { metadata } }) =>
        latest !== undefined && identity(metadata.id.version) === identity(latest),
    ) ?? versions.at(-1)
  const metadata = newest?.version.metadata
  return {
    ...formatRef(ref),
    kind: metadata?.kind ?? 'library',
    description: metadata?.description,
    license: metadata?.license,
    homepage: metadata?.homepage,
    repository: metadata?.repository,
    keywords: metadata?.keywords ?? [],
    tags: Object.fromEntries(tags.map(({ name, version }) => [name, version])),
    owners: owners.map(({ keyId, account }) => ({ keyId, account })),
    versions: versions.map(formatPackageVersion).reverse(),
  }
}

function formatPackageVersion({
  version,
  facts: { npm, cargo },
  files,
}: DescribedVersion): ValueOf<typeof packageVersionShape> {
  return {
    version: version.metadata.id.version,
    ...formatStateOf(version),
    files: files?.map((file) => formatFile(version.metadata.id, file)),
    npm: npm && {
      bin: asMap(npm.bin),
      engines: asMap(npm.engines),
      os: npm.os,
      cpu: npm.cpu,
      hasInstallScript: npm.hasInstallScript,
      fileCount: npm.fileCount,
      unpackedBytes: npm.unpackedBytes,
    },
    cargo: cargo && {
      rustVersion: cargo.rustVersion,
      links: cargo.links,
      features: Object.fromEntries(cargo.features.map(({ name, enables }) => [name, enables])),
    },
  }
}

export function formatVersionJson({
  version,
  publicKeys,
  resembles,
  files,
}: VersionAnswer): ValueOf<typeof versionShape> {
  const { metadata, signatures } = version
  const { id, dependencies, ...described } = metadata
  return {
    id: formatId(id),
    kind: described.kind,
    description: described.description,
    authors: described.authors,
    license: described.license,
    repository: described.repository,
    homepage: described.homepage,
    keywords: described.keywords,
    categories: described.categories,
    language: described.language,
    capabilities: described.capabilities,
    dependencies: dependencies.map(formatDependency),
    readmeSha256: described.readmeSha256,
    ...formatStateOf(version),
    files: files?.map((file) => formatFile(id, file)),
    signatures: signatures.map(formatSignature),
    publicKeys: publicKeys.map(bytesToBase64),
    resembles: resembles.map(formatRef),
  }
}

function formatSignature({ keyId, algorithm, value }: Signature): ValueOf<typeof signatureShape> {
  return { keyId, algorithm, value: bytesToBase64(value) }
}

function formatFile(id: PackageId, file: DescribedFile) {
  const { name, sha256, sizeBytes, publisher } = file
  return {
    name,
    path: releaseFilePath(id, name),
    sha256,
    sizeBytes,
    publisher,
    addedAt: formatTime(file.addedAtMs),
    requiresPython: file.pypi?.requiresPython,
    signatures: file.signatures.map(formatSignature),
  }
}

function formatDependency(dependency: Dependency): ValueOf<typeof dependencyShape> {
  const { namespace, name, requirement, kind, originalRequirement } = dependency
  return { namespace, name, requirement, kind, originalRequirement }
}

function asMap(named: readonly NamedText[]): Readonly<Record<string, string>> {
  return Object.fromEntries(named.map(({ name, value }) => [name, value]))
}
