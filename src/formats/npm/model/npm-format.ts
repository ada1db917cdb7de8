import type { PackageManagerFormat } from '../../../model/format.js'
import { npmNameOf } from '../../../model/package-id.js'

/** A scope is a namespace. npm has every name that no later format takes. */
export const NPM: PackageManagerFormat = {
  nativeName: npmNameOf,
  hasName: () => true,
  qualifiedName: (name) => name,
  canonicalName: (name) => name,
  hasSimilarNames: true,
  ownedBy: 'namespace',
  osvEcosystem: 'npm',
  noun: 'package',
  hasScopes: true,
  hasTags: true,
  listsYanked: false,
  upstreamNames: /^(@[A-Za-z0-9._~-]+\/(?!\.{1,2}$)[A-Za-z0-9._~-]+|[A-Za-z0-9~-][A-Za-z0-9._~-]*)$/,
  // A token with a blank has its scheme already, as in `Basic dXNlcjpwYXNz`.
  authorization: (token) => (token.includes(' ') ? token : `Bearer ${token}`),
  versionsIn: (document) => Object.keys(JSON.parse(document).versions),
}
