import { type Document, renderedDocument } from '../../../gateway/document.js'
import type { UpstreamListingParts } from '../../../gateway/index-entries.js'
import { indexEntries, parsedDocument } from '../../../gateway/index-entries.js'
import type { PackageAnswer } from '../../../interface/registry.js'
import type { PackageVersion } from '../../../model/metadata.js'
import type { ReleaseFile } from '../../../model/release-file.js'
import { defineDocumentReaders } from '../../../runtime/content/expansion.js'
import type { UpstreamFile } from '../model/pypi-file.js'
import { PYPI } from '../model/pypi-format.js'
import type { ListedFile, PageType, Project } from './project-page.js'
import { contentTypeOf, projectPage } from './project-page.js'

/** Installers show it as the reason of a yank. */
const WITHDRAWN = 'withdrawn by the index that it came from'
/** The files of a release that moved in from another registry all arrive within this time. A later one is new. */
const MOVE_MS = 24 * 60 * 60_000

export const PYPI_INDEX_READERS = defineDocumentReaders({ renderPypiIndex })

type Listed = Pick<Project, 'versions' | 'files'>

/** Returns what the page of a project says about its hosted files. */
export function hostedFilesOf(found: PackageAnswer | undefined): Listed {
  const versions = found?.versions ?? []
  return {
    versions: versions.map(({ version }) => version.metadata.id.version),
    files: versions.flatMap(({ version, files = [] }) => files.map((file) => hostedFile(version, file))),
  }
}

function renderPypiIndex(
  name: string,
  type: PageType,
  hosted: Listed,
  upstream?: UpstreamListingParts,
): Document & { readonly fileCount: number } {
  const offered = upstreamFilesOf(name, upstream)
  const versions = [...offered.versions, ...hosted.versions]
  const files = [...offered.files, ...hosted.files]
  const page = projectPage(type, { name, versions, files, status: upstream?.status })
  return { ...renderedDocument(contentTypeOf(type), page), fileCount: files.length }
}

function upstreamFilesOf(name: string, found: UpstreamListingParts | undefined): Listed {
  const offered = parsedDocument<UpstreamFile[]>(found) ?? []
  const entries = indexEntries(
    found,
    offered.map((file) => [file.filename, file]),
  )
  const hashes = new Map(entries.map(({ file, metadata }) => [file, metadata.hash]))
  const versions = new Set<string>()
  const files: ListedFile[] = []
  for (const { file, metadata, state } of entries) {
    const version = PYPI.files.versionOf(name, file)
    if (state === 'hidden' || version === undefined || PYPI.files.containerOf(file) !== undefined) continue
    // Metadata that was cached before the upstream replaced the wheel is not that of this wheel.
    const isOtherMetadata =
      (hashes.get(`${file}.metadata`) ?? metadata.metadataHash) !== metadata.metadataHash
    versions.add(version)
    files.push(
      upstreamFile({
        ...metadata,
        ...(isOtherMetadata && { metadataHash: undefined }),
        ...(state === 'withdrawn' && { yanked: WITHDRAWN }),
      }),
    )
  }
  return { versions: [...versions], files }
}

function hostedFile(
  version: PackageVersion,
  { name, sha256, sizeBytes, pypi, addedAtMs }: ReleaseFile,
): ListedFile {
  const { publishedAtMs, registeredAtMs, yanked, yankReason } = version
  const isMovedIn = registeredAtMs !== undefined && addedAtMs - registeredAtMs < MOVE_MS
  return {
    name,
    sizeBytes,
    hash: ['sha256', sha256],
    uploadTime: new Date(isMovedIn ? publishedAtMs : addedAtMs).toISOString(),
    requiresPython: pypi?.requiresPython,
    coreMetadata: pypi?.coreMetadata?.sha256,
    yanked: yanked ? yankReason || true : undefined,
  }
}

function upstreamFile({
  filename,
  hash,
  size,
  metadataHash,
  yanked,
  uploadTime,
  requiresPython,
}: UpstreamFile): ListedFile {
  const sha256In = (text: string) => /^sha256=(.+)/.exec(text)?.[1]
  // A weaker hash would get into lock files, and pip's `--require-hashes` refuses it. The node checks it.
  const [, algorithm, hex = ''] = /^(sha256|sha384|sha512)=(.+)/.exec(hash) ?? []
  return {
    name: filename,
    sizeBytes: size,
    uploadTime,
    requiresPython,
    hash: algorithm === undefined ? undefined : [algorithm, hex],
    coreMetadata: metadataHash === undefined ? undefined : (sha256In(metadataHash) ?? true),
    yanked: yanked === '' || yanked,
  }
}
