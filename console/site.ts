import { createContext } from 'preact'
import { useContext } from 'preact/hooks'
import { nameInPath } from '../src/gateway/rest/package-path.js'
import { FORMATS, type FormatId } from '../src/model/format.js'
import { formatImage, type ManifestReference, repositoryName } from '../src/model/image-name.js'
import type { ClusterId } from '../src/model/node-id.js'
import type { PackageId, PackageRef } from '../src/model/package-id.js'
import type { SearchFacet } from '../src/model/search-facet.js'
import type { Rights } from './rights.js'

/** What every page needs to know. */
export interface Site {
  /** Returns the path of a page for browsers. The gateway may be below a folder of another site. */
  path(path: string): string
  /** Address of the gateway, without a slash at the end. */
  readonly url: string
  /** Returns the path of a file that pages load. */
  asset(file: string): string
  readonly nowMs: number
  /** Who reads the page. Absent: an anonymous caller. */
  readonly viewer?: string | undefined
  /** When the reader's account expires without another sign-in with SSO. */
  readonly viewerUntilMs?: number | undefined
  readonly rights: Rights
  /** The registry that the reader is signed in to. Absent: an anonymous caller. */
  readonly clusterId?: ClusterId | undefined
}

const SiteContext = createContext<Site | undefined>(undefined)

export const SiteProvider = SiteContext.Provider

export function useSite(): Site {
  const site = useContext(SiteContext)
  if (site === undefined) throw new Error('a page is shown without its site')
  return site
}

/** Parts of the page of a package. They are in its path, where no version can look like them: versions begin with a digit. */
export const PACKAGE_PARTS = ['files', 'changes', 'versions', 'dependencies', 'dependents', 'trust'] as const
export type PackagePart = (typeof PACKAGE_PARTS)[number]

/** Returns the path of a package or version: the same as below `/api/v1`. */
export function packagePage(
  { namespace, name, version }: PackageRef & Partial<PackageId>,
  part?: PackagePart,
): string {
  const end = [version, part].flatMap((each) => (each === undefined ? [] : [encodeURIComponent(each)]))
  return ['/packages', namespace ?? '_', nameInPath(name), ...end].join('/')
}

/**
 * Returns the name by which the tool of a package knows it: `@acme/web`, `serde`, `acme/web`.
 * @param format absent if it is not known: then it is the name in this registry
 */
export function shownName(ref: PackageRef, format: FormatId = 'ggen'): string {
  return FORMATS[format].nativeName(ref)
}

/** Returns the package of a version, to link to its latest one. */
export function withoutVersion({ namespace, name }: PackageRef): PackageRef {
  return namespace === undefined ? { name } : { namespace, name }
}

/** Returns the path of a page whose package is written as npm does, `/packages/@acme/web` or `/packages/@acme%2fweb`. Undefined for any other. */
export function plainPackagePath(url: string): string | undefined {
  const [, first, rest] = /^\/packages\/([^/?]+)(.*)$/.exec(url) ?? []
  const plain = first?.replace(/^(@|%40)/, '').replace(/%2f/i, '/')
  return plain === first ? undefined : `/packages/${plain}${rest}`
}

/** Returns the path of a repository of images, or of a manifest. It ends as the name that clients pull. */
export function imagePage(ref: PackageRef, reference?: ManifestReference): string {
  return `/images/${reference === undefined ? repositoryName(ref) : formatImage(ref, reference)}`
}

/** Returns the path of the page that lists what an advisory or a package affects. */
export function affectedPage(query: string): string {
  return `/affected?${new URLSearchParams({ q: query })}`
}

export function namespacePage(namespace: string): string {
  return `/namespaces/${nameInPath(namespace)}`
}

export function searchPage(query: string): string {
  return `/search?q=${encodeURIComponent(query).replace(/%20/g, '+').replace(/%3A/g, ':')}`
}

/** Returns the text that finds packages with a value. A value with quotes cannot be written so, and is searched for as words. */
export function qualified(qualifier: string, value: string): string {
  if (/^[\w./+-]+$/.test(value)) return `${qualifier}:${value}`
  return value.includes('"') ? value.replace(/"/g, ' ') : `${qualifier}:"${value}"`
}

export function facetText(facet: SearchFacet, value: string): string {
  return qualified(facet.replace(/ies$/, 'ys').slice(0, -1), value)
}
