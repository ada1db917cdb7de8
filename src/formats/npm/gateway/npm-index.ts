import { type Document, renderedDocument } from '../../../gateway/document.js'
import type { UpstreamListingParts } from '../../../gateway/index-entries.js'
import { whyIncomplete } from '../../../gateway/index-entries.js'
import type { PackageAnswer } from '../../../interface/registry.js'
import { LATEST_TAG } from '../../../model/tag-name.js'
import { defineDocumentReaders, unpackedText } from '../../../runtime/content/expansion.js'
import type { ListedPackage, PackumentForm } from './listed-package.js'
import { renderPackument } from './listed-package.js'
import { hostedListing } from './packument.js'
import { highestOf, upstreamListing } from './upstream-packument.js'

export const NPM_INDEX_READERS = defineDocumentReaders({ renderNpmIndex, findInPackument })

export const SHORT_TYPE = 'application/vnd.npm.install-v1+json'

/** What the document of a package is made of. */
export interface PackumentSides {
  readonly hosted?: PackageAnswer | undefined
  /** That of the hosted package. */
  readonly readme?: string | undefined
  /** They replace its maintainers. */
  readonly owners?: readonly string[] | undefined
  readonly upstream?: UpstreamListingParts | undefined
}

/** @returns undefined if npm can install no version */
function renderNpmIndex(name: string, sides: PackumentSides, form: PackumentForm): Document | undefined {
  const packument = packumentOf(name, sides, form)
  return (
    packument && renderedDocument(form.short ? SHORT_TYPE : 'application/json', JSON.stringify(packument))
  )
}

export function packumentOf(
  name: string,
  { hosted, readme, owners, upstream }: PackumentSides,
  form: PackumentForm,
): object | undefined {
  const own = hosted && hostedListing(hosted, readme)
  const offered = upstream && upstreamListing(name, upstream)
  const listed = own && offered ? joined(own, offered) : (own ?? offered)
  if (listed === undefined) return undefined
  // Nobody knows which version is the latest, so no tool may be told.
  const isIncomplete = upstream !== undefined && whyIncomplete(upstream) !== undefined
  const maintainers = owners?.map((owner) => ({ name: owner, email: '' }))
  return {
    ...renderPackument(listed, form),
    ...(maintainers && { maintainers }),
    ...(isIncomplete && { 'dist-tags': {} }),
  }
}

/** Own tags win, but a patch of an old version does not become the latest. */
function joined(own: ListedPackage, offered: ListedPackage): ListedPackage {
  const latest = highestOf([own, offered].map(latestIn))
  // A tag that looks like a version could stand for an own one.
  const offeredTags = Object.entries(offered.tags).filter(([tag]) => !/^v?\d+\.\d+\.\d/.test(tag))
  const modified = [own.time.modified, offered.time.modified]
    .flatMap((each) => each ?? [])
    .sort()
    .at(-1)
  return {
    ...offered,
    versions: new Map([...offered.versions, ...own.versions]),
    tags: { ...Object.fromEntries(offeredTags), ...own.tags, [LATEST_TAG]: latest },
    time: { ...own.time, ...offered.time, ...(modified && { modified }) },
  }
}

function latestIn({ tags, versions, defaultVersion }: ListedPackage): string {
  const tagged = tags[LATEST_TAG]
  return tagged !== undefined && versions.has(tagged) ? tagged : defaultVersion()
}

/** The parts of a document that have routes of their own. */
export interface PackumentPart {
  readonly tags: Readonly<Record<string, string>>
  /** Undefined if there is no such version or tag. */
  readonly manifest: object | undefined
}

/** @param version or a tag */
function findInPackument(compressed: Uint8Array, version: string): PackumentPart {
  const { 'dist-tags': tags, versions } = JSON.parse(unpackedText(compressed))
  const key = ownField<string>(tags, version) ?? version
  return {
    tags,
    manifest: ownField<object>(versions, key) ?? ownField(versions, key.replace(/^v|\+.*/g, '')),
  }
}

/** A client can ask for a version `constructor`, which every object inherits. */
function ownField<T>(fields: Readonly<Record<string, T>>, name: string): T | undefined {
  return Object.hasOwn(fields, name) ? fields[name] : undefined
}
