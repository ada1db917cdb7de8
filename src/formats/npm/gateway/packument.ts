import { verify } from 'node:crypto'
import type { PackageAnswer } from '../../../interface/registry.js'
import { isoTime } from '../../../model/duration.js'
import type { NamedText, NpmIndexMetadata } from '../../../model/index-metadata.js'
import type { ContentDigests, PackageMetadata, PackageVersion } from '../../../model/metadata.js'
import type { NpmSignature } from '../../../model/npm-signature.js'
import { type DescribedVersion, ownerNamesOf } from '../../../model/package-description.js'
import { npmNameOf, type PackageId } from '../../../model/package-id.js'
import { isPrerelease, versionIdentity } from '../../../model/version.js'
import { integrityOf, npmSignedText } from '../../../trust/npm-signature.js'
import { namesInstallScript, type VersionFields } from './abbreviated-version.js'
import type { ListedPackage } from './listed-package.js'
import { npmKeyId } from './npm-key.js'
import { revisionOf } from './package-revision.js'

/** A version that npm can install. */
interface NpmVersion {
  readonly version: PackageVersion
  /** The version without build metadata, which npm clients never ask for. */
  readonly key: string
  readonly facts: NpmIndexMetadata
  readonly content: ContentDigests
  readonly npmSignature: NpmSignature | undefined
  readonly npmManifest: string | undefined
  readonly publisher: string | undefined
}

/** Fields of the latest version that the package repeats. */
const HOISTED = [
  'description',
  'license',
  'homepage',
  'repository',
  'bugs',
  'keywords',
  'author',
  'contributors',
  'readmeFilename',
] as const

/**
 * Returns what npm clients read about a package. Yanked versions are left out, since npm knows only versions that can be installed; lock files
 * still get their archives.
 * @returns undefined if npm can install no version
 */
export function hostedListing(found: PackageAnswer, readme = ''): ListedPackage | undefined {
  const versions = found.versions.flatMap(installable)
  const newest =
    versions.findLast(({ version }) => !isPrerelease(version.metadata.id.version)) ?? versions.at(-1)
  if (newest === undefined) return undefined
  const name = npmNameOf(found.ref)
  const maintainers = ownerNamesOf(found).map((owner) => ({ name: owner, email: '' }))
  const times = versions.map(({ version }) => version.publishedAtMs)
  const modified = isoTime(Math.max(found.changedAtMs ?? 0, ...times))
  const published = versions.map(({ key, version }) => [key, isoTime(version.publishedAtMs)] as const)
  return {
    name,
    versions: new Map(versions.map((each) => [each.key, versionDocument(name, each, maintainers)])),
    tags: Object.fromEntries(found.tags.map((tag) => [tag.name, versionIdentity(tag.version)])),
    defaultVersion: () => newest.key,
    time: { created: isoTime(Math.min(...times)), modified, ...Object.fromEntries(published) },
    details: (latest) => ({
      _rev: revisionOf(found),
      maintainers,
      ...Object.fromEntries(HOISTED.map((field) => [field, latest?.[field]])),
      readme,
      users: {},
    }),
  }
}

function installable({
  version,
  facts,
  npmSignature,
  npmManifest,
  publisher,
}: DescribedVersion): NpmVersion[] {
  const { content, yanked, metadata } = version
  if (facts.npm === undefined || content === undefined || yanked) return []
  return [
    {
      version,
      key: versionIdentity(metadata.id.version),
      facts: facts.npm,
      content,
      npmSignature,
      npmManifest,
      publisher,
    },
  ]
}

function versionDocument(
  name: string,
  { version, key, facts, content, npmSignature, npmManifest, publisher }: NpmVersion,
  maintainers: readonly object[],
): VersionFields {
  const { metadata, deprecated } = version
  const isSigned = npmSignature !== undefined && isValidForNpm(npmSignature, metadata.id, content)
  const manifest: VersionFields | undefined = npmManifest === undefined ? undefined : JSON.parse(npmManifest)
  const hasInstallScript = manifest === undefined ? facts.hasInstallScript : namesInstallScript(manifest)
  return {
    name,
    version: key,
    // Nodes of older releases send no manifest, nor does one that cannot read the archive of an older version.
    ...(manifest ?? { ...installed(facts), ...described(metadata) }),
    _id: `${name}@${key}`,
    ...(hasInstallScript && { hasInstallScript: true }),
    _hasShrinkwrap: facts.hasShrinkwrap,
    ...(deprecated !== undefined && { deprecated }),
    // Without `email`, npm prints `<undefined>`.
    ...(publisher !== undefined && { _npmUser: { name: publisher, email: '' } }),
    maintainers,
    dist: {
      integrity: integrityOf(content),
      shasum: content.sha1,
      fileCount: facts.fileCount,
      unpackedSize: facts.unpackedBytes,
      ...(isSigned && { signatures: [signatureDocument(npmSignature)] }),
    },
  }
}

/** Older releases signed the build metadata too. npm would take such a signature for a forged one. */
function isValidForNpm(
  { publicKey, signature }: NpmSignature,
  id: PackageId,
  content: ContentDigests,
): boolean {
  if (id.version === versionIdentity(id.version)) return true
  const key = { key: Buffer.from(publicKey), format: 'der', type: 'spki' } as const
  return verify('sha256', Buffer.from(npmSignedText(id, content)), key, signature)
}

/** What installers read about a version. */
function installed(facts: NpmIndexMetadata): object {
  const optional = new Set(facts.optionalDependencies.map((each) => each.name))
  return {
    ...some('dependencies', byName(facts.dependencies.filter((each) => !optional.has(each.name)))),
    ...some('optionalDependencies', byName(facts.optionalDependencies)),
    ...some('peerDependencies', byName(facts.peerDependencies)),
    ...some(
      'peerDependenciesMeta',
      Object.fromEntries(facts.optionalPeers.map((peer) => [peer, { optional: true }])),
    ),
    ...some('bundleDependencies', facts.bundled),
    ...some('bin', byName(facts.bin)),
    ...some('engines', byName(facts.engines)),
    ...some('os', facts.os),
    ...some('cpu', facts.cpu),
    ...some('libc', facts.libc),
  }
}

function signatureDocument({ publicKey, signature }: NpmSignature): object {
  return { keyid: npmKeyId(publicKey), sig: Buffer.from(signature).toString('base64') }
}

/** What people read about a version. */
function described(metadata: PackageMetadata): object {
  const { description, license, homepage, repository, keywords, authors, dependencies } = metadata
  const [author, ...contributors] = authors.map(personOf)
  const dev = dependencies.filter(({ kind }) => kind === 'dev')
  return {
    description,
    license,
    homepage,
    repository: repositoryOf(repository),
    ...some('keywords', keywords),
    author,
    ...some('contributors', contributors),
    ...some(
      'devDependencies',
      Object.fromEntries(
        dev.map((each) => [npmNameOf(each), each.originalRequirement ?? each.requirement] as const),
      ),
    ),
  }
}

function repositoryOf(url: string | undefined): object | undefined {
  return url === undefined ? undefined : { type: 'git', url }
}

/** Reads `Name <mail> (url)`. */
function personOf(text: string | undefined): object | undefined {
  if (text === undefined) return undefined
  const [, name = '', email, url] = /^([^<(]*)(?:<([^>]*)>)?\s*(?:\(([^)]*)\))?/.exec(text) ?? []
  return { name: name.trim(), email, url }
}

function byName(texts: readonly NamedText[]): Readonly<Record<string, string>> {
  return Object.fromEntries(texts.map(({ name, value }) => [name, value]))
}

/** A property, unless it is empty. */
function some(property: string, value: object): object {
  return Object.keys(value).length === 0 ? {} : { [property]: value }
}
