// Apply uses this file, so its results and texts never change.
import { MarketplaceError } from '../../../model/error.js'
import { defineFileFormat } from '../../../model/file-format.js'
import { LIMITS } from '../../../model/limit.js'
import { quietly } from '../../../model/quietly.js'
import { quoted } from '../../../model/quoted.js'
import { comparePep440, PEP_440, type Pep440Parts, splitPep440 } from './pep440.js'
import { PEP_440_RANGES, PEP_508_DEPENDENCIES } from './pep440-specifier.js'

export const PYPI_PREFIX = 'pypi:'

/** Python has no namespaces. Its names are stored in their normal form, after `pypi:`. */
export const PYPI = defineFileFormat({
  id: 'pypi',
  sinceClusterVersion: 4,
  noun: 'package',
  basePath: '/pypi',
  normalize,
  canonicalName: normalPypiName,
  scopeSeparator: '-',
  keepsCase: false,
  versions: PEP_440,
  ranges: PEP_440_RANGES,
  identifiedBy: 'manifest',
  dependencies: PEP_508_DEPENDENCIES,
  advisories: { ecosystem: 'PyPI', scheme: 'PEP 440', lowestVersion: '0.dev0', comparing, and: ',' },
  downloadPath: (name, _, file) => `/files/${name}/${encodeURIComponent(file)}`,
  upstreamNames: /^[a-z0-9]+(-[a-z0-9]+)*$/,
  // A token with a blank has its scheme already, as in `Basic dXNlcjpwYXNz`.
  authorization: (token) => (token.includes(' ') ? token : `Basic ${btoa(`__token__:${token}`)}`),
  versionsIn: (files) => JSON.parse(files).map(({ filename }: { filename: string }) => filename),
  files: {
    versionOf,
    containerOf: (file) => (file.endsWith('.whl.metadata') ? file.slice(0, -'.metadata'.length) : undefined),
  },
})

/** Returns the normal form of a Python project's name (PEP 503), without checking it. */
export function normalPypiName(name: string): string {
  return name.toLowerCase().replace(/[-_.]+/g, '-')
}

const NAME = /^[a-z0-9](?:[a-z0-9._-]*[a-z0-9])?$/i

function normalize(name: string, field: string): string {
  const lengthMax = LIMITS.nameLengthMax - PYPI_PREFIX.length
  if (name.length <= lengthMax && NAME.test(name)) return normalPypiName(name)
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field,
    message: `Python package name ${quoted(name)} is not valid`,
    help: `use 1 to ${lengthMax} letters, digits and . _ -, starting and ending with a letter or digit`,
  })
}

function comparing(version: string): ((other: string) => number) | undefined {
  const parts = splitPep440(version)
  if (parts === undefined) return undefined
  return (text) => {
    const other = splitPep440(text) as Pep440Parts
    // As in a specifier of PEP 440: `2.0+cpu` is a build of `2.0`, and has its vulnerabilities.
    return comparePep440(other.local.length > 0 ? parts : { ...parts, local: [] }, other)
  }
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
