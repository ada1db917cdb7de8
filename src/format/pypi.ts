import { normalPypiName, PYPI_PREFIX } from '../model/name-prefix.js'
import { PEP_440 } from '../model/pep440.js'
import { quietly } from '../model/quietly.js'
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
  versionsIn: (files) => JSON.parse(files).map(({ filename }: { filename: string }) => filename),
  files: {
    versionOf,
    containerOf: (file) => (file.endsWith('.whl.metadata') ? file.slice(0, -'.metadata'.length) : undefined),
  },
}

const FILE_NAME = /^([\w.+!-]{1,255})\.(whl|whl\.metadata|tar\.gz|tar\.bz2|tar\.xz|tgz|zip)$/

/** Old files have hyphens in the name and in the version, so only the name of the project tells where it ends. */
function versionOf(name: string, file: string): string | undefined {
  const [, stem = '', ending = ''] = FILE_NAME.exec(file) ?? []
  const words = stem.split('-')
  const at = words.findIndex((_, count) => normalPypiName(words.slice(0, count).join('-')) === name)
  if (at < 0) return undefined
  const text = words.slice(at, ending.startsWith('whl') ? at + 1 : undefined).join('-')
  return quietly(() => PEP_440.parse(text.replaceAll('_', '-')))
}
