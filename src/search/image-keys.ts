import { repositoryInScope, repositoryName, toRepository } from '../model/image-name.js'
import { type PackageKey, packageKey } from '../model/package-id.js'
import { quietly } from '../model/quietly.js'
import type { FacetValue } from '../model/search-facet.js'
import { IMAGE_MARK } from './index-namespaces.js'

// The index knows only packages. So `acme/oci:web` is `;acme/web` there: no word finds the mark, and one prefix hides all images.

/** Returns the key in the index of a repository; undefined for other keys. `~` stands for `_`, which the index would take for `-`. */
export function imageIndexKey(key: string): PackageKey | undefined {
  const ref = key.includes('oci:') ? quietly(() => repositoryInScope(key, 'name')) : undefined
  if (ref === undefined) return undefined
  const name = repositoryName(ref).replaceAll('_', '~')
  return `${IMAGE_MARK}${ref.namespace === undefined ? '/' : ''}${name}` as PackageKey
}

/** The reverse of {@link imageIndexKey}. */
export function imageStoredKey(key: string): PackageKey | undefined {
  return key.startsWith(IMAGE_MARK) ? packageKey(toRepository(unmarked(key).replace(/^\//, ''))) : undefined
}

export function imageNamespace(namespace: string): string {
  return IMAGE_MARK + namespace.replaceAll('_', '~')
}

/** Counts the images of each namespace together with its packages. */
export function withImagesCounted(values: readonly FacetValue[]): readonly FacetValue[] {
  if (!values.some(({ value }) => value.startsWith(IMAGE_MARK))) return values
  const counts = new Map<string, number>()
  for (const { value, count } of values) {
    const namespace = value.startsWith(IMAGE_MARK) ? unmarked(value) : value
    if (namespace !== '') counts.set(namespace, (counts.get(namespace) ?? 0) + count)
  }
  return [...counts].map(([value, count]) => ({ value, count })).sort((a, b) => b.count - a.count)
}

function unmarked(text: string): string {
  return text.slice(IMAGE_MARK.length).replaceAll('~', '_')
}
