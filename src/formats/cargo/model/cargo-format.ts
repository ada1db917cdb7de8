import type { PackageManagerFormat } from '../../../model/format.js'
import type { Namespace } from '../../../model/package-id.js'

/** Crates have no namespaces of their own, so they share this one. */
export const CRATES_NAMESPACE = 'crates' as Namespace

export const CARGO: PackageManagerFormat = {
  nativeName: ({ name }) => name,
  hasName: ({ namespace }) => namespace === CRATES_NAMESPACE,
  qualifiedName: (name) => `${CRATES_NAMESPACE}/${name}`,
  canonicalName: (name) => name.toLowerCase(),
  hasSimilarNames: false,
  ownedBy: 'name',
  osvEcosystem: 'crates.io',
  noun: 'crate',
  hasScopes: false,
  hasTags: false,
  listsYanked: true,
  upstreamNames: /^[A-Za-z][A-Za-z0-9_-]*$/,
  authorization: (token) => token,
  versionsIn: (index) => index.split('\n').flatMap((line) => (line.trim() ? JSON.parse(line).vers : [])),
}

/** Returns where cargo looks for a crate in the index (Cargo Book, "Index files"). */
export function indexPathOf(name: string): string {
  const lower = name.toLowerCase()
  if (lower.length <= 2) return `${lower.length}/${lower}`
  if (lower.length === 3) return `3/${lower[0]}/${lower}`
  return `${lower.slice(0, 2)}/${lower.slice(2, 4)}/${lower}`
}
