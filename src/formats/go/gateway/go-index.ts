import { type Document, renderedDocument } from '../../../gateway/document.js'
import type { UpstreamListingParts } from '../../../gateway/index-entries.js'
import { listedFiles, parsedDocument } from '../../../gateway/index-entries.js'
import type { PackageAnswer } from '../../../interface/registry.js'
import type { Version } from '../../../model/version.js'
import { defineDocumentReaders } from '../../../runtime/content/expansion.js'
import type { VersionList } from '../model/go-format.js'
import { splitFile } from '../model/go-format.js'
import { GO_VERSIONS, isPseudoVersion } from '../model/go-versions.js'
import { TEXT } from './module.js'

export const GO_INDEX_READERS = defineDocumentReaders({ renderGoIndex })

/** Returns the hosted versions that new projects may get. */
export function hostedVersionsOf(found: PackageAnswer | undefined): Version[] {
  return (found?.versions ?? []).flatMap(({ version }) => (version.yanked ? [] : version.metadata.id.version))
}

function renderGoIndex(hosted: readonly Version[], upstream?: UpstreamListingParts): Document {
  const files = listedFiles(upstream, parsedDocument<Partial<VersionList>>(upstream)?.files)
  const offered = files
    .filter((file) => file.endsWith('.zip'))
    .flatMap((file) => splitFile(file)?.version ?? [])
  const versions = [...offered, ...hosted]
    .filter((version) => !isPseudoVersion(version))
    .sort(GO_VERSIONS.compare)
  return renderedDocument(TEXT, versions.map((version) => `${version}\n`).join(''))
}
