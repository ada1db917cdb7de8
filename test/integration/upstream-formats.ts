// What the suite for upstreams needs to know of each format. A new format is one entry in FORMATS.
import { hash } from 'node:crypto'
import { zipSync } from 'fflate'
import { indexPathOf } from '../../src/formats/cargo/model/cargo-format.js'
import type { UpstreamProtocol } from '../../src/model/upstream-package.js'
import { imageOf } from './image-fixture.js'

/** The versions of one package, each with its file. */
export type Versions = ReadonlyMap<string, Buffer>

/** A document of an upstream, or the name and version whose file a path asks for. */
export type Reply =
  | { readonly text: string | Buffer; readonly headers?: Readonly<Record<string, string>> }
  | { readonly name: string; readonly version: string }
  | undefined

export interface Format {
  readonly protocol: UpstreamProtocol
  /** How `upstream add` and `upstream show` are told the format. */
  readonly flags: readonly string[]
  /** What a list of the registry says of a withdrawn version. */
  readonly withdrawnIs: 'yanked' | 'unlisted'
  readonly canMerge: boolean
  /** Set if its lists have no files, so that a node does not learn from them what was withdrawn. */
  readonly looksUpFiles?: true
  /** Returns the name of the package that a test calls by one word, and its pattern. Default: that word. */
  nameOf?(word: string): string
  patternOf?(word: string): string
  /** Makes a file of some bytes, if nodes check what it is. Default: the bytes themselves. */
  pack?(name: string, version: string, content: Buffer): Buffer
  /** Answers as an upstream does. */
  reply(path: string, packages: ReadonlyMap<string, Versions>, url: string, range?: string): Reply
  /** The paths at the registry. */
  listPath(name: string): string
  filePath(name: string, version: string, bytes: Buffer): string
  /** Asks the registry for one version before its file, as clients of the format do. */
  versionPath?(name: string, version: string): string
  /** Returns the versions in a list of the registry. Yanked ones end with ` yanked`. */
  versionsIn(list: string): string[]
  /** Returns a lock file that names one version, with the hash of its file. */
  lockOf?(name: string, version: string, bytes: Buffer): readonly [file: string, text: string]
}

const sha256 = (bytes: Buffer) => hash('sha256', bytes)
/** It is not compressed, so it has about the size of its content. */
const zipWith = (path: string, content: Buffer) => Buffer.from(zipSync({ [path]: content }, { level: 0 }))
const fileIn = (path: string): Reply => {
  const [, name, version] = /^\/files\/([^/]+)\/([^/]+)\//.exec(path) ?? []
  return name === undefined || version === undefined ? undefined : { name, version }
}

const NPM: Format = {
  protocol: 'npm',
  flags: [],
  withdrawnIs: 'unlisted',
  canMerge: true,
  reply(path, packages, url) {
    const name = path.slice(1)
    const versions = [...(packages.get(name) ?? [])].map(([version, bytes]) => {
      const integrity = `sha512-${hash('sha512', bytes, 'base64')}`
      return [
        version,
        { name, version, dist: { tarball: `${url}/files/${name}/${version}/x.tgz`, integrity } },
      ]
    })
    if (versions.length === 0) return fileIn(path)
    return { text: JSON.stringify({ name, versions: Object.fromEntries(versions) }) }
  },
  listPath: (name) => `/npm/${name}`,
  filePath: (name, version) => `/npm/${name}/-/${name}-${version}.tgz`,
  versionsIn: (list) => Object.keys(JSON.parse(list).versions),
  lockOf: (name, version, bytes) => [
    'package-lock.json',
    JSON.stringify({
      lockfileVersion: 3,
      packages: {
        [`node_modules/${name}`]: { version, integrity: `sha512-${hash('sha512', bytes, 'base64')}` },
      },
    }),
  ],
}

const CARGO: Format = {
  protocol: 'cargo',
  flags: ['--cargo'],
  withdrawnIs: 'yanked',
  canMerge: true,
  reply(path, packages, url) {
    if (path === '/config.json') return { text: JSON.stringify({ dl: `${url}/files` }) }
    const name = path.slice(path.lastIndexOf('/') + 1)
    const lines = [...(packages.get(name) ?? [])].map(([vers, bytes]) =>
      JSON.stringify({ name, vers, deps: [], features: {}, yanked: false, cksum: sha256(bytes) }),
    )
    return lines.length === 0 ? fileIn(path) : { text: lines.join('\n') }
  },
  listPath: (name) => `/cargo/index/${indexPathOf(name)}`,
  filePath: (name, version) => `/cargo/api/v1/crates/${name}/${version}/download`,
  versionsIn: (list) =>
    list
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
      .map(({ vers, yanked }) => (yanked ? `${vers} yanked` : vers)),
  lockOf: (name, version, bytes) => [
    'Cargo.lock',
    `[[package]]\nname = "${name}"\nversion = "${version}"\nsource = "sparse+https://index.example/"\nchecksum = "${sha256(bytes)}"\n`,
  ],
}

const wheelName = (name: string, version: string) => `${name}-${version}-py3-none-any.whl`

const PYPI: Format = {
  protocol: 'pypi',
  flags: ['--pypi'],
  withdrawnIs: 'yanked',
  canMerge: true,
  reply(path, packages) {
    const name = path.slice(1, -1)
    const files = [...(packages.get(name) ?? [])].map(([version, bytes]) => ({
      filename: wheelName(name, version),
      url: `/files/${name}/${version}/${wheelName(name, version)}`,
      hashes: { sha256: sha256(bytes) },
    }))
    return files.length === 0 ? fileIn(path) : { text: JSON.stringify({ files }) }
  },
  listPath: (name) => `/pypi/simple/${name}/`,
  filePath: (name, version) => `/pypi/files/${name}/${wheelName(name, version)}`,
  versionsIn: (list) =>
    Array.from(list.matchAll(/<a ([^>]*)>[^-]+-([^-]+)-/g), ([, fields, version]) =>
      fields?.includes('data-yanked') ? `${version} yanked` : String(version),
    ),
  lockOf: (name, version, bytes) => [
    'pylock.toml',
    `lock-version = "1.0"\n[[packages]]\nname = "${name}"\nversion = "${version}"\nwheels = [{ hashes = { sha256 = "${sha256(bytes)}" } }]\n`,
  ],
}

/** A version is a tag, and its file the one layer of that image. */
const OCI: Format = {
  protocol: 'oci',
  flags: ['--oci'],
  withdrawnIs: 'unlisted',
  canMerge: false,
  reply(path, packages) {
    const [, name = '', kind, reference] = /^\/v2\/(.+)\/(\w+)\/([^/]+)$/.exec(path) ?? []
    const versions = [...(packages.get(name) ?? [])]
    if (kind === 'tags' && versions.length > 0)
      return { text: JSON.stringify({ tags: versions.map(([tag]) => tag) }) }
    for (const [version, layer] of versions) {
      const { bytes, digest, mediaType, blobs } = imageOf([layer])
      if (kind === 'manifests' && (reference === version || reference === digest))
        return { text: bytes, headers: { 'content-type': mediaType, 'docker-content-digest': digest } }
      if (reference === blobs[0]?.digest) return { text: blobs[0]?.bytes ?? '' }
      if (reference === blobs[1]?.digest) return { name, version }
    }
    return fileIn(path)
  },
  listPath: (name) => `/v2/${name}/tags/list`,
  filePath: (name, _, bytes) => `/v2/${name}/blobs/sha256:${sha256(bytes)}`,
  versionPath: (name, version) => `/v2/${name}/manifests/${version}`,
  versionsIn: (list) => JSON.parse(list).tags,
}

/** The word of a test is the group, and the artifact is `lib`. */
const MAVEN: Format = {
  protocol: 'maven',
  flags: ['--format', 'maven'],
  withdrawnIs: 'unlisted',
  canMerge: true,
  looksUpFiles: true,
  nameOf: (word) => `${word}:lib`,
  patternOf: (word) => `maven:${word}:lib`,
  reply(path, packages, _, range) {
    const [, name = '', version = ''] = /^\/(\w+)\/lib\/([^/]+)/.exec(path) ?? []
    const versions = [...(packages.get(name)?.keys() ?? [])].map((each) => `<version>${each}</version>`)
    if (version === 'maven-metadata.xml' && versions.length > 0)
      return {
        text: `<metadata><versioning><versions>${versions.join('')}</versions></versioning></metadata>`,
      }
    const bytes = packages.get(name)?.get(version)
    if (bytes === undefined) return fileIn(path)
    return range === 'bytes=0-0'
      ? { text: 'x', headers: { 'x-checksum-sha1': hash('sha1', bytes) } }
      : { name, version }
  },
  listPath: (name) => `/maven/${name}/lib/maven-metadata.xml`,
  filePath: (name, version) => `/maven/${name}/lib/${version}/lib-${version}.jar`,
  versionsIn: (list) => Array.from(list.matchAll(/<version>([^<]*)/g), ([, version]) => String(version)),
}

/** The word of a test is the host of a module. */
const GO: Format = {
  protocol: 'go',
  flags: ['--format', 'go'],
  withdrawnIs: 'unlisted',
  canMerge: true,
  looksUpFiles: true,
  nameOf: (word) => `${word}.example/lib`,
  patternOf: (word) => `go:${word}.example/lib`,
  pack: (name, version, content) => zipWith(`${name}.example/lib@v${version}/data`, content),
  reply(path, packages, _, range) {
    const [, name = '', version] = /^\/(\w+)\.example\/lib\/@v\/(?:list|v(.+)\.zip)$/.exec(path) ?? []
    const versions = [...(packages.get(name)?.keys() ?? [])]
    if (version === undefined && versions.length > 0)
      return { text: versions.map((each) => `v${each}\n`).join('') }
    const bytes = packages.get(name)?.get(version ?? '')
    if (bytes === undefined || version === undefined) return fileIn(path)
    return range === 'bytes=0-0'
      ? { text: 'x', headers: { 'x-checksum-sha256': sha256(bytes) } }
      : { name, version }
  },
  listPath: (name) => `/go/${name}.example/lib/@v/list`,
  filePath: (name, version) => `/go/${name}.example/lib/@v/v${version}.zip`,
  versionsIn: (list) => list.match(/(?<=^v).+/gm) ?? [],
}

/** Each registration has one page, at an address of its own. */
const NUGET: Format = {
  protocol: 'nuget',
  flags: ['--format', 'nuget'],
  pack: (_name, _version, content) => zipWith('data', content),
  withdrawnIs: 'yanked',
  canMerge: true,
  reply(path, packages, url) {
    if (path === '/') {
      const resources = {
        'RegistrationsBaseUrl/3.6.0': `${url}/about/`,
        'PackageBaseAddress/3.0.0': `${url}/files`,
      }
      return {
        text: JSON.stringify({
          resources: Object.entries(resources).map(([type, id]) => ({ '@type': type, '@id': id })),
        }),
      }
    }
    const [, id = '', file] = /^\/about\/(\w+)\/(index|page)\.json$/.exec(path) ?? []
    const items = [...(packages.get(id) ?? [])].map(([version, bytes]) => ({
      catalogEntry: {
        id,
        version,
        packageHashAlgorithm: 'SHA512',
        packageHash: hash('sha512', bytes, 'base64'),
      },
    }))
    if (items.length === 0) return fileIn(path)
    return {
      text: JSON.stringify({ items: file === 'page' ? items : [{ '@id': `${url}/about/${id}/page.json` }] }),
    }
  },
  listPath: (name) => `/nuget/v3/registration/${name}/index.json`,
  filePath: (name, version) => `/nuget/v3/content/${name}/${version}/${name}.${version}.nupkg`,
  versionsIn: (list) =>
    JSON.parse(list).items[0].items.map(
      ({ catalogEntry: { version, listed } }: { catalogEntry: { version: string; listed: boolean } }) =>
        listed ? version : `${version} yanked`,
    ),
}

export const FORMATS: readonly Format[] = [NPM, CARGO, PYPI, OCI, MAVEN, GO, NUGET]
