import { inspectModule } from '../formats/go/archive/module-zip.js'
import { inspectMavenFile } from '../formats/maven/archive/maven-file.js'
import { inspectNupkg } from '../formats/nuget/archive/nupkg.js'
import { inspectDistribution } from '../formats/pypi/archive/distribution.js'
import { defined } from '../model/assert.js'
import { MarketplaceError } from '../model/error.js'
import type { FILE_FORMATS, FileFormatId } from '../model/file-formats.js'
import { fileFormatOf } from '../model/name-prefix.js'
import type { PackageId } from '../model/package-id.js'
import { formatPackageId } from '../model/package-id.js'
import { CONTENT_IDENTITY, contentFileName, contentMetadata } from '../model/path-contents.js'
import { quoted } from '../model/quoted.js'
import type { InspectedFile, StoredFile } from './stored-file.js'

/** Reads and checks a file. @throws ARCHIVE_INVALID, MANIFEST_MISMATCH, LIMIT_EXCEEDED */
type Inspector = (name: string, file: StoredFile, id: PackageId) => Promise<InspectedFile>

type WithManifest = {
  [Id in FileFormatId]: (typeof FILE_FORMATS)[Id]['identifiedBy'] extends 'manifest' ? Id : never
}[FileFormatId]

/** How the files of each format with manifests are read. */
const INSPECTORS: Readonly<Record<WithManifest, Inspector>> = {
  pypi: inspectDistribution,
  maven: inspectMavenFile,
  go: inspectModule,
  nuget: inspectNupkg,
}

/** Reads and checks a file for a package whose versions have files. @throws ARCHIVE_INVALID, MANIFEST_MISMATCH, LIMIT_EXCEEDED */
export async function inspectFile(id: PackageId, name: string, file: StoredFile): Promise<InspectedFile> {
  const format = defined(fileFormatOf(id.name), 'the format of a package with files')
  if (format.identifiedBy === 'manifest') return INSPECTORS[format.id as WithManifest](name, file, id)
  const expected = contentFileName(id)
  if (name === expected)
    return { metadata: contentMetadata(id), readme: undefined, identity: CONTENT_IDENTITY, pypi: undefined }
  throw new MarketplaceError({
    reason: 'MANIFEST_MISMATCH',
    field: 'file.name',
    message: `the file of ${formatPackageId(id)} is named ${quoted(name)}`,
    help: `name it ${expected}`,
  })
}
