import { LIMITS } from '../../../model/limit.js'
import type { Version } from '../../../model/version.js'
import { normalPep440, PEP_440 } from '../model/pep440.js'
import { normalPypiName, PYPI_PREFIX } from '../model/pypi-format.js'

/** What the name of a wheel or a source archive says. */
export interface DistributionName {
  /** In normal form, without `pypi:`. */
  readonly project: string
  /** In normal form. */
  readonly version: Version
  /** Equal for all spellings of one file. It is stored, so it never changes. */
  readonly identity: string
  readonly kind: 'wheel' | 'sdist'
}

const PROJECT = /^[a-z0-9](?:[\w.-]*[a-z0-9])?$/i
const TAGS = '(\\w+(?:\\.\\w+)*)'
const WHEEL = new RegExp(`^([\\w.]+)-([\\w.+!]+)(?:-(\\d[\\w.]*))?-${TAGS}-${TAGS}-${TAGS}\\.whl$`)
const SDIST = /^([\w.+!-]+)(\.tar\.gz|\.zip)$/

/**
 * Returns undefined if this is not the name of a wheel or a source archive.
 * @param project in any spelling, with or without `pypi:`. It decides whether `demo-2-1.zip` is version 1 of `demo-2`. The result can still
 *   name another project.
 */
export function parseDistributionName(name: string, project?: string): DistributionName | undefined {
  if (name.length > LIMITS.fileNameLengthMax) return undefined
  const wheel = WHEEL.exec(name)
  if (wheel !== null) {
    const [, written, version, build = '', ...tags] = wheel
    const sets = tags.map((set) => [...new Set(set.toLowerCase().split('.'))].sort().join('.'))
    const parts = [build.toLowerCase().replace(/^0+(?=\d)/, ''), ...sets].filter((part) => part !== '')
    return named(splitRelease(`${written}-${version}`, written), 'wheel', `-${parts.join('-')}.whl`)
  }
  const [, stem, ending = ''] = SDIST.exec(name) ?? []
  if (stem === undefined) return undefined
  return named(splitRelease(stem, project?.replace(PYPI_PREFIX, '')) ?? splitRelease(stem), 'sdist', ending)
}

type Release = Pick<DistributionName, 'project' | 'version'>

function named(
  release: Release | undefined,
  kind: DistributionName['kind'],
  ending: string,
): DistributionName | undefined {
  if (release === undefined) return undefined
  const identity = `${release.project.replaceAll('-', '_')}-${PEP_440.identity(release.version)}${ending}`
  return { ...release, identity, kind }
}

/** Splits `NAME-VERSION` at the first hyphen that fits. Both parts can have hyphens. */
export function splitRelease(text: string, known?: string): Release | undefined {
  for (let at = text.indexOf('-'); at >= 0; at = text.indexOf('-', at + 1)) {
    const written = text.slice(0, at)
    const project = normalPypiName(written)
    if (!PROJECT.test(written) || (known !== undefined && project !== normalPypiName(known))) continue
    const version = normalPep440(text.slice(at + 1))
    if (version !== undefined) return { project, version }
  }
  return undefined
}
