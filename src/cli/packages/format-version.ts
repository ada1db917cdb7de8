import { displayId } from '../../access/display-name.js'
import { type ContentHash, sha256Hash } from '../../model/content-hash.js'
import type { PackageMetadata, PackageVersion } from '../../model/metadata.js'
import { hasFiles } from '../../model/name-prefix.js'
import type { PackageId } from '../../model/package-id.js'
import type { ReleaseFile } from '../../model/release-file.js'
import { formatBytes } from '../../model/size.js'

const LABEL_LENGTH = 14

/** Returns an id as JSON output shows it. */
export function formatId(id: PackageId): Record<string, string> {
  return {
    ...(id.namespace !== undefined && { namespace: id.namespace }),
    name: id.name,
    version: id.version,
  }
}

export function formatHash(hash: ContentHash | undefined): Record<string, unknown> {
  return hash === undefined ? {} : { contentHash: { algorithm: hash.algorithm, digest: hash.digest } }
}

/** Returns a version as `info --json` shows it, without the log index. */
export function formatVersionJson(version: PackageVersion): Record<string, unknown> {
  const { metadata, content } = version
  return {
    ...formatMetadata(metadata),
    ...formatHash(content && { algorithm: 'sha256', digest: content.sha256 }),
    ...(content !== undefined && {
      sizeBytes: content.sizeBytes,
      sha1: content.sha1,
      sha512: content.sha512,
    }),
    keyIds: version.signatures.map((signature) => signature.keyId),
    publishedAt: new Date(version.publishedAtMs).toISOString(),
    ...(version.registeredAtMs !== undefined && {
      registeredAt: new Date(version.registeredAtMs).toISOString(),
    }),
    yanked: version.yanked,
    ...(version.yankReason !== undefined && { yankReason: version.yankReason }),
    ...(version.deprecated !== undefined && { deprecated: version.deprecated }),
  }
}

function formatMetadata(metadata: PackageMetadata): Record<string, unknown> {
  const { id, dependencies, ...rest } = metadata
  return { id: formatId(id), ...rest, dependencies: dependencies.map((each) => ({ ...each })) }
}

/** Returns a version as lines of text. @param accounts of its signers, by key id */
export function describeVersion(
  version: PackageVersion,
  accounts: Readonly<Record<string, string>> = {},
  isGgen: boolean,
): string[] {
  const { metadata, content } = version
  const lines = [
    `${displayId(metadata.id, isGgen)}  ${metadata.kind}${metadata.license ? `, ${metadata.license}` : ''}`,
  ]
  const add = (label: string, value: string | undefined) => {
    if (value !== undefined && value !== '') lines.push(`${`${label}:`.padEnd(LABEL_LENGTH)}${value}`)
  }
  if (version.yanked) add('yanked', version.yankReason ?? 'yes')
  add('deprecated', version.deprecated)
  add('description', metadata.description)
  add('authors', metadata.authors.join(', '))
  add('homepage', metadata.homepage)
  add('repository', metadata.repository)
  add('keywords', metadata.keywords.join(', '))
  add('language', metadata.language)
  add('capabilities', metadata.capabilities.join(', '))
  add('published', new Date(version.publishedAtMs).toISOString())
  if (version.registeredAtMs !== undefined) add('came here', new Date(version.registeredAtMs).toISOString())
  add('signed by', version.signatures.map(({ keyId }) => accounts[keyId] ?? keyId).join(', '))
  add('content', content && `sha256 ${content.sha256}, ${formatBytes(content.sizeBytes)}`)
  for (const each of metadata.dependencies) {
    const name = each.namespace === undefined ? each.name : `${each.namespace}/${each.name}`
    const requirement = hasFiles(each) ? (each.originalRequirement ?? '') : each.requirement
    add(each.kind === 'normal' ? 'depends on' : each.kind, `${name} ${requirement}`.trimEnd())
  }
  return lines
}

/** Returns the files of a version as `info --json` shows them. */
export function formatFiles(files: readonly ReleaseFile[]): Record<string, unknown>[] {
  return files.map(({ name, sha256, sizeBytes, signatures, addedAtMs, pypi }) => ({
    name,
    ...formatHash(sha256Hash(sha256)),
    sizeBytes,
    keyIds: signatures.map(({ keyId }) => keyId),
    addedAt: new Date(addedAtMs).toISOString(),
    requiresPython: pypi?.requiresPython,
  }))
}

export function describeFiles(files: readonly ReleaseFile[]): string[] {
  return files.flatMap(({ name, sha256, sizeBytes, pypi }) => [
    `${'file:'.padEnd(LABEL_LENGTH)}${name}, ${formatBytes(sizeBytes)}${pypi?.requiresPython ? `, Python ${pypi.requiresPython}` : ''}`,
    `${''.padEnd(LABEL_LENGTH)}sha256 ${sha256}`,
  ])
}
