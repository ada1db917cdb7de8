import type { RepositorySummary } from '../../model/image.js'
import { packageKey } from '../../model/package-id.js'
import { formatMark } from '../../model/search-format.js'
import type { SearchDocument } from '../../search/search-index.js'
import { authorForms } from '../../state/package/authors.js'
import type { PackageDocument } from '../../state/state-view.js'
import { licenseForms } from '../policy/license-forms.js'
import { ownQuality } from '../statistics/quality.js'

/** Returns the fields of a package that the search index stores. */
export function searchDocument(document: PackageDocument): SearchDocument {
  const { metadata, publishedAtMs } = document.latest
  return {
    key: packageKey(document.ref),
    packageNumber: document.firstIndex,
    description: metadata.description,
    kind: metadata.kind,
    keywords: metadata.keywords,
    categories: metadata.categories,
    authors: metadata.authors,
    capabilities: [...metadata.capabilities, formatMark(document.format)],
    authorForms: metadata.authors.flatMap(searchedAuthorForms).concat(document.publisher ?? []),
    dependencies: [...new Set(metadata.dependencies.map(packageKey))],
    license: metadata.license,
    licenseForms: licenseForms(metadata.license ?? ''),
    language: metadata.language,
    publishedAtMs,
    quality: ownQuality(document.latest),
    yanked: false,
  }
}

/** Does the same for a repository of images. Those have no popularity, and all the same quality. */
export function repositoryDocument({ ref, details, changedAtMs }: RepositorySummary): SearchDocument {
  const { kind, description, keywords, license } = details
  return {
    key: packageKey(ref),
    packageNumber: 0,
    kind,
    description,
    keywords,
    license,
    categories: [],
    authors: [],
    capabilities: [formatMark('oci')],
    licenseForms: licenseForms(license ?? ''),
    publishedAtMs: changedAtMs,
    quality: 0.5,
    yanked: false,
  }
}

/** npm may add a homepage: `Name <mail> (url)`. The forms of the state cannot change, because all members must derive the same. */
export function searchedAuthorForms(author: string): string[] {
  const homepageAt = author.endsWith(')') ? author.lastIndexOf('(') : -1
  return [...authorForms(author), ...(homepageAt > 0 ? authorForms(author.slice(0, homepageAt)) : [])]
}
