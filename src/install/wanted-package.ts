import { translateCaretRequirement } from '../formats/cargo/archive/caret-requirement.js'
import { PYPI_PREFIX } from '../formats/pypi/model/pypi-format.js'
import { MarketplaceError } from '../model/error.js'
import { isPath, prefixOf } from '../model/name-prefix.js'
import { type PackageRef, refuseRepository, splitAtVersion } from '../model/package-id.js'
import { quoted } from '../model/quoted.js'
import { requirementHint } from '../model/requirement-hint.js'
import { parseTypedPackage } from '../model/typed-namespace.js'

/** A package and the versions that are acceptable. */
export interface WantedPackage {
  readonly ref: PackageRef
  /** In the registry's grammar; undefined means any release. */
  readonly requirement: string | undefined
}

/**
 * Parses `NAME` or `NAME@REQUIREMENT`. A plain version such as `1.2` means `^1.2`.
 * @throws INVALID_NAME, INVALID_REQUIREMENT
 */
export function parseWanted(text: string): WantedPackage {
  if (prefixOf(text) === PYPI_PREFIX) throw forPython(text)
  if (isPath({ name: text })) throw forPath(text)
  const { ref: name, rest } = splitAtVersion(text)
  const ref = parseTypedPackage(name, 'NAME')
  refuseRepository(ref, 'NAME')
  if (rest === undefined) return { ref, requirement: undefined }
  const requirement = translateCaretRequirement(rest)
  if (requirement !== undefined) return { ref, requirement }
  throw new MarketplaceError({
    reason: 'INVALID_REQUIREMENT',
    field: 'REQUIREMENT',
    message: `${quoted(rest)} is not a range of versions`,
    help:
      requirementHint(rest) ??
      `use for example ${name}@1.2 (which means ^1.2), ${name}@=1.2.0 or "${name}@>=1 <3"`,
  })
}

function forPython(text: string): MarketplaceError {
  const [name = ''] = text.slice(PYPI_PREFIX.length).split(/[^\w.-]/)
  return new MarketplaceError({
    reason: 'INVALID_NAME',
    field: 'NAME',
    message: `${quoted(text)} is a Python package, which pip, uv or poetry installs`,
    help: `run \`ggen-market setup pip\`, and then \`pip install ${name}\``,
  })
}

function forPath(text: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_NAME',
    field: 'NAME',
    message: `${quoted(text)} is a plain file, which a project cannot depend on`,
    help: `run \`ggen-market download ${text}\``,
  })
}
