// What upstreams send about the package `web`. Each document has its version 1.0.0.
import { type Generators, within } from '../filler.js'
import { CRATE_DESCRIPTIONS, NPM_RELEASE } from './packages.js'
import { jsonDocuments, XML_NODES } from './syntax.js'

export const UPSTREAM_URL = 'https://upstream.example'
export const WHEEL = 'web-1.0.0-py3-none-any.whl'
const SHA256 = 'a'.repeat(64)

/** Versions that every format allows, in no order. @param entryBytes what a document takes for each beside its text */
function versionLists(entryBytes: number): Generators<string[]> {
  return {
    'width: versions': (fill) => ['1.0.0', ...fill.list((_, number) => `1.1.${number}`, entryBytes)],
    'length: versions': (fill) => [
      '1.0.0',
      ...fill.list((_, number) => `1.1.0-${'a.1.'.repeat(10)}${number}`, entryBytes),
    ],
    'repetition: one version': (fill) => fill.list(() => '1.0.0', entryBytes),
  }
}

function packumentOf(versions: readonly string[], fields: object = {}): object {
  const dist = { tarball: `${UPSTREAM_URL}/web.tgz` }
  const manifests = versions.map((version) => [version, { ...NPM_RELEASE, version, dist, ...fields }])
  return { name: 'web', versions: Object.fromEntries(manifests) }
}

const NPM_FIELDS: Generators<object> = {
  'width: dependencies': (fill) => ({ dependencies: fill.table('^1') }),
  'width: licenses': (fill) => ({ licenses: fill.list((type) => ({ type })) }),
}

export const PACKUMENTS: Generators<string> = {
  ...jsonDocuments(NPM_FIELDS, (fields) => packumentOf(['1.0.0'], fields)),
  ...within('a packument', versionLists(100), (versions) => JSON.stringify(packumentOf(versions))),
  'references: tags': (fill) =>
    JSON.stringify({ ...packumentOf(['1.0.0']), 'dist-tags': fill.table('1.0.0') }),
  'references: tags of missing versions': (fill) => {
    const versions = fill.half.list((_, number) => `1.1.${number}`, 100)
    return JSON.stringify({ ...packumentOf(['1.0.0', ...versions]), 'dist-tags': fill.half.table('2.0.0') })
  },
}

const indexLine = (vers: string) => JSON.stringify({ name: 'web', vers, cksum: SHA256 })

/** An index is written anew only if a rule hides one of its versions. */
const OTHER_LINES = Array.from({ length: 10 }, (_, patch) => indexLine(`2.0.${patch}`))

export const CARGO_INDEXES: Generators<string> = {
  ...within('a line', CRATE_DESCRIPTIONS, (line) => [line, ...OTHER_LINES].join('\n')),
  ...within('an index', versionLists(100), (versions) => versions.map(indexLine).join('\n')),
}

const link = (file: string, attributes = '') => `<a href="${file}"${attributes}>a</a>`
const sdistLink = (_: string, number: number) => link(`web-${number}.zip`)

const HTML: Generators<string> = {
  'depth: elements': (fill) => fill.nest('<div>', '', '</div>'),
  'width: links': (fill) => fill.join(sdistLink),
  'width: attributes': (fill) =>
    link(
      'web-2.zip',
      fill.half.join((name) => ` ${name}="&lt;"`),
    ),
  'length: blanks in a tag': (fill) => link('web-2.zip', ` a${fill.half.repeat(' ')}b`),
  'length: the name of a file': (fill) => link(`web${fill.half.pattern(['-1', '.tar', '+', '_'])}.zip`),
  'repetition: comments': (fill) => fill.repeat('<!-- <a project-status -->'),
  'references: a long base': (fill) =>
    `<base href="${UPSTREAM_URL}/${'a/'.repeat(500)}">${fill.join(sdistLink)}`,
}

const PYPI_FIELDS: Generators<object> = {
  'width: files': (fill) => ({
    files: [
      { url: WHEEL },
      ...fill.list((_, number) => ({ url: `web-${number}.zip`, 'upload-time': '2020-01-01T00:00:00' })),
    ],
  }),
  'width: hashes': (fill) => ({
    files: [{ url: WHEEL, hashes: Object.fromEntries(fill.list((name) => [`sha${name}`, SHA256])) }],
  }),
}

export const PYPI_PAGES: Generators<string> = {
  ...within('HTML', HTML, (text) => text + link(WHEEL)),
  ...jsonDocuments(PYPI_FIELDS, (fields) => ({ files: [{ url: WHEEL }], ...fields })),
}

function mavenMetadataOf(versions: readonly string[], more = ''): string {
  const listed = versions.map((version) => `<version>${version}</version>`).join('')
  return `<metadata><versioning><versions>${listed}</versions></versioning>${more}</metadata>`
}

export const MAVEN_LISTINGS: Generators<string> = {
  ...within('metadata', XML_NODES, (nodes) => mavenMetadataOf(['1.0.0'], nodes)),
  ...within('metadata', versionLists(19), mavenMetadataOf),
  'width: plugins': (fill) => {
    const plugins = fill.join((name) => `<plugin><prefix>${name}</prefix><artifactId>a</artifactId></plugin>`)
    return mavenMetadataOf([], `<plugins>${plugins}</plugins>`)
  },
}

const snapshotFile = (classifier: string) =>
  `<snapshotVersion><classifier>${classifier}</classifier></snapshotVersion>`

const SNAPSHOT_FILES: Generators<string> = {
  'width: files': (fill) => fill.join(snapshotFile),
  'length: a classifier': (fill) => snapshotFile(fill.repeat('&lt;')),
  'repetition: one file': (fill) => fill.repeat(snapshotFile('a')),
}

export const MAVEN_SNAPSHOTS = within(
  'a snapshot',
  SNAPSHOT_FILES,
  (files) =>
    `<metadata><versioning><snapshot><timestamp>20200101.000000</timestamp></snapshot><snapshotVersions>${files}</snapshotVersions></versioning></metadata>`,
)

export const GO_LISTS: Generators<string> = {
  ...within('a list', versionLists(2), (versions) => versions.map((version) => `v${version}\n`).join('')),
  'length: a line': (fill) => `v1.0.0${fill.repeat(' ')}a`,
}

const resource = (path: string) => ({ '@id': `${UPSTREAM_URL}/${path}`, '@type': 'RegistrationsBaseUrl' })

const SERVICE_FIELDS: Generators<object> = {
  'width: resources': (fill) => ({ resources: fill.list(resource) }),
  'length: an address': (fill) => ({ resources: [resource(`${fill.repeat('/')}a`)] }),
}

export const SERVICE_INDEXES = jsonDocuments(SERVICE_FIELDS, (fields) => ({
  resources: [resource('a')],
  ...fields,
}))

function pageOf(versions: readonly string[], fields: object = {}): object {
  return { items: versions.map((version) => ({ catalogEntry: { version, ...fields } })) }
}

const CATALOG_FIELDS: Generators<object> = {
  'width: dependencies': (fill) => ({ dependencyGroups: [{ dependencies: fill.list((id) => ({ id })) }] }),
  'length: tags': (fill) => ({ tags: fill.repeat('a ') }),
  'length: the address of the license': (fill) => ({
    licenseUrl: `https://licenses.nuget.org/A${fill.repeat('-a.')}!`,
  }),
  'references: a long framework': (fill) => ({
    dependencyGroups: [
      { targetFramework: fill.half.repeat('net'), dependencies: fill.half.list((id) => ({ id })) },
    ],
  }),
}

/** The pages that a registration links to. */
export const REGISTRATIONS: Generators<string[]> = {
  ...within(
    'a page',
    jsonDocuments(CATALOG_FIELDS, (fields) => pageOf(['1.0.0'], fields)),
    (page) => [page],
  ),
  ...within('a page', versionLists(32), (versions) => [JSON.stringify(pageOf(versions))]),
  'references: pages': (fill) =>
    fill.list((_, number) => JSON.stringify(pageOf(['1.0.0', `1.1.${number}`])), 250),
}
