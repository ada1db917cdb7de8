// OSV records around the versions of an image. They are generated: the test asks no public server.
import { execFileSync } from 'node:child_process'
import { LAYER } from './image.mjs'

/** Bounds just below, at and above each version. */
const LIBRARIES = [
  ['npm', 'lodash', ['4.17.2', '4.17.15', '4.17.16', '4.17.15-rc.1', '4.17.100']],
  ['npm', 'minimist', ['0.2.1', '1.2.0', '1.2.3']],
  ['npm', '@babel/runtime', ['7.0.0-beta.1', '7.0.0', '7.26.10']],
  ['PyPI', 'requests', ['2.3.0', '2.19.1', '2.19.1.post1', '2.20.0']],
  ['PyPI', 'jinja2', ['2.10.0', '2.10.1', '2.10rc1', '2.9']],
  ['Maven', 'org.apache.logging.log4j:log4j-core', ['2.0-beta9', '2.14.1', '2.14.1-sp1', '2.15.0', '2.3.1']],
]

/** Returns the name and the version of the source of each installed package, and its own version, as dpkg lists them. */
function debianPackages() {
  const status = execFileSync('tar', ['--extract', '--to-stdout', '--file', LAYER, './var/lib/dpkg/status'], {
    encoding: 'utf8',
  })
  return status
    .trim()
    .split('\n\n')
    .map((entry) => {
      const field = (name) => new RegExp(`^${name}: (.*)`, 'm').exec(entry)?.[1]
      const [, source = field('Package'), version = field('Version')] =
        /^(\S+)(?: \((.*)\))?$/.exec(field('Source') ?? '') ?? []
      return { source, version, binaryVersion: field('Version') }
    })
}

/**
 * Returns the version of each source package of which a binary has another version, such as `5.2.15-2+b2` after a rebuild. Debian's advisories name the
 * version of the source, and osv-scanner compares that of the binary with them.
 */
export function sourcesWithOtherBinaryVersion() {
  const other = debianPackages().filter(({ version, binaryVersion }) => version !== binaryVersion)
  return new Map(other.map(({ source, version }) => [source, version]))
}

/** Returns the name and the version of each source package. */
export function debianSources() {
  return [...new Map(debianPackages().map(({ source, version }) => [source, version]))]
}

export function makeRecords() {
  const records = []
  const add = (ecosystem, name, ...events) => {
    const affected = [{ package: { ecosystem, name }, ranges: [{ type: 'ECOSYSTEM', events }] }]
    records.push({ id: `TEST-${records.length}`, modified: '2026-01-01T00:00:00Z', affected })
  }
  const around = (ecosystem, name, bounds) => {
    for (const bound of bounds) {
      add(ecosystem, name, { introduced: '0' }, { fixed: bound })
      add(ecosystem, name, { introduced: '0' }, { last_affected: bound })
      add(ecosystem, name, { introduced: bound })
    }
  }
  for (const [ecosystem, name, bounds] of LIBRARIES) around(ecosystem, name, bounds)
  for (const [source, version] of debianSources()) {
    around('Debian:12', source, [
      version,
      `${version}~rc1`,
      `${version}+deb12u9`,
      `9:${version.replace(/^\d+:/, '')}`,
      '0.1-1',
    ])
    add('Debian:11', source, { introduced: '0' })
  }
  // That is a binary package of glibc.
  add('Debian:12', 'libc6', { introduced: '0' })
  return records
}
