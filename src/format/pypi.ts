import { normalPypiName, PYPI_PREFIX } from '../model/name-prefix.js'
import type { PackageManagerFormat } from './format.js'

/** Python has no namespaces. Its names are stored in their normal form, after `pypi:`. */
export const PYPI: PackageManagerFormat = {
  nativeName: ({ name }) => name.slice(PYPI_PREFIX.length),
  hasName: ({ name, namespace }) => (namespace ?? name)?.startsWith(PYPI_PREFIX) === true,
  qualifiedName: (name) => PYPI_PREFIX + name,
  canonicalName: normalPypiName,
  hasSimilarNames: false,
  ownedBy: 'name',
  osvEcosystem: 'PyPI',
  noun: 'package',
  hasScopes: false,
  hasTags: false,
  upstreamNames: /^[a-z0-9]+(-[a-z0-9]+)*$/,
  // A token with a blank has its scheme already, as in `Basic dXNlcjpwYXNz`.
  authorization: (token) => (token.includes(' ') ? token : `Basic ${btoa(`__token__:${token}`)}`),
  versionsIn: (page) => JSON.parse(page).versions,
}
