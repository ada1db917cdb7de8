import { hash } from 'node:crypto'
import { crc32, deflateRawSync, gzipSync } from 'node:zlib'
import { fileInMemory } from '../../src/archive/stored-file.js'
import { encodePaxRecord, encodeTarHeader } from '../../src/archive/tar-header.js'
import type { MarketplaceClient } from '../../src/client/marketplace-client.js'
import { inspectDistribution } from '../../src/formats/pypi/archive/distribution.js'
import type { Digest } from '../../src/model/content-hash.js'

export interface DistributionOptions {
  /** Without `pypi:`, in any spelling. */
  readonly name: string
  readonly version: string
  /** Default: `py3-none-any`. */
  readonly tag?: string
  /** Such as `idna>=2; extra == "a"`. */
  readonly requires?: readonly string[]
  readonly requiresPython?: string
  /** Markdown. */
  readonly readme?: string
  /** An SPDX expression. */
  readonly license?: string
  readonly summary?: string
  /** By path. They are added to the package's `__init__.py` and metadata, or replace them. */
  readonly files?: Readonly<Record<string, string | Uint8Array>>
}

export interface Distribution {
  readonly name: string
  readonly bytes: Uint8Array
}

export type Entries = readonly (readonly [path: string, content: string | Uint8Array, tarType?: string])[]

const moduleOf = ({ name }: DistributionOptions) => name.toLowerCase().replace(/[-_.]+/g, '_')

export function metadataOf(options: DistributionOptions): string {
  const { name, version, requires = [], requiresPython, readme, license, summary } = options
  const fields = [
    'Metadata-Version: 2.4',
    `Name: ${name}`,
    `Version: ${version}`,
    summary && `Summary: ${summary}`,
    license && `License-Expression: ${license}`,
    requiresPython && `Requires-Python: ${requiresPython}`,
    ...requires.map((each) => `Requires-Dist: ${each}`),
    readme && 'Description-Content-Type: text/markdown',
  ]
  return `${fields.filter(Boolean).join('\n')}\n${readme ? `\n${readme}` : ''}`
}

/** Returns a wheel that pip installs. The same options give the same bytes. */
export function wheelOf(options: DistributionOptions): Distribution {
  const { version, tag = 'py3-none-any' } = options
  const stem = `${moduleOf(options)}-${version}`
  const files = Object.entries({
    [`${moduleOf(options)}/__init__.py`]: `__version__ = "${version}"\n`,
    [`${stem}.dist-info/METADATA`]: metadataOf(options),
    [`${stem}.dist-info/WHEEL`]: `Wheel-Version: 1.0\nGenerator: fixture\nRoot-Is-Purelib: true\nTag: ${tag}\n`,
    ...options.files,
  })
  const record = `${stem}.dist-info/RECORD`
  const lines = files.map(
    ([path, bytes]) => `${path},sha256=${hash('sha256', bytes, 'base64url')},${Buffer.byteLength(bytes)}\n`,
  )
  return { name: `${stem}-${tag}.whl`, bytes: zipOf([...files, [record, `${lines.join('')}${record},,\n`]]) }
}

/** Returns a source archive. pip needs setuptools to install it. */
export function sdistOf(options: DistributionOptions): Distribution {
  const { name, version, requires = [] } = options
  const stem = `${moduleOf(options)}-${version}`
  const files = Object.entries({
    'PKG-INFO': metadataOf(options),
    'pyproject.toml': `[project]\nname = "${name}"\nversion = "${version}"\ndependencies = ${JSON.stringify(requires)}\n`,
    [`${moduleOf(options)}/__init__.py`]: `__version__ = "${version}"\n`,
    ...options.files,
  })
  return { name: `${stem}.tar.gz`, bytes: tarGzOf(files.map(([path, bytes]) => [`${stem}/${path}`, bytes])) }
}

/** Adds a file to its release, with the metadata that it has. */
export async function addDistribution(
  client: MarketplaceClient,
  signer: Parameters<MarketplaceClient['addFile']>[0]['signers'][number],
  { name, bytes }: Distribution,
): ReturnType<MarketplaceClient['addFile']> {
  const file = fileInMemory(bytes)
  const { metadata, readme } = await inspectDistribution(name, file)
  const sha256 = hash('sha256', bytes, 'hex') as Digest
  const content = {
    sha256,
    sizeBytes: bytes.length,
    read: () => file.read(0, bytes.length),
  }
  return client.addFile({ metadata, readme, signers: [signer] }, name, content)
}

/** Packs entries as they are, also those that no wheel may have. */
export function zipOf(entries: Entries): Buffer {
  const [parts, directory]: [Buffer[], Buffer[]] = [[], []]
  let offset = 0
  for (const [path, content] of entries) {
    const [name, bytes] = [Buffer.from(path), Buffer.from(content)]
    const packed = deflateRawSync(bytes, { level: 1 })
    const shared = [
      shorts(20, 0x800, 8, 0, 0x21),
      longs(crc32(bytes), packed.length, bytes.length),
      shorts(name.length, 0),
    ]
    parts.push(longs(0x04034b50), ...shared, name, packed)
    directory.push(longs(0x02014b50), shorts(20), ...shared, shorts(0, 0, 0), longs(0, offset), name)
    offset += 30 + name.length + packed.length
  }
  const list = Buffer.concat(directory)
  const end = [
    longs(0x06054b50),
    shorts(0, 0, entries.length, entries.length),
    longs(list.length, offset),
    shorts(0),
  ]
  return Buffer.concat([...parts, list, ...end])
}

export const shorts = (...numbers: number[]) => Buffer.from(Uint16Array.from(numbers).buffer)
export const longs = (...numbers: number[]) => Buffer.from(Uint32Array.from(numbers).buffer)

export function tarGzOf(entries: Entries): Buffer {
  const blocks = (name: string, bytes: Uint8Array, type: string): Uint8Array[] => {
    const header = encodeTarHeader({ name, type, sizeBytes: bytes.length, mode: 0o644 })
    if (header !== undefined) return [header, bytes, new Uint8Array(-bytes.length & 511)]
    return [...blocks('pax', encodePaxRecord('path', name), 'x'), ...blocks('long', bytes, type)]
  }
  const all = entries.flatMap(([name, content, type = '0']) => blocks(name, Buffer.from(content), type))
  return gzipSync(Buffer.concat([...all, new Uint8Array(1024)]), { level: 1 })
}
