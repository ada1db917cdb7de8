import type { LeftBehind } from '../../../cli/moving/left-behind.js'
import { completeNames } from '../../../cli/moving/listing.js'
import { refuseDevpiMirror } from '../../../cli/moving/public-mirror.js'
import {
  type Source,
  type SourceFile,
  type SourceNames,
  type SourcePackage,
  type SourceVersion,
  timeOf,
} from '../../../cli/moving/source.js'
import type { SourceDocument } from '../../../cli/moving/source-server.js'
import { SourceServer, SourceTrouble } from '../../../cli/moving/source-server.js'
import { type PackageRef, parsePackageRef } from '../../../model/package-id.js'
import type { Version } from '../../../model/version.js'
import { parseDistributionName } from '../archive/file-name.js'
import { PEP_440 } from '../model/pep440.js'
import { PYPI } from '../model/pypi-format.js'
import { projectAddress } from '../upstream/pypi-adapter.js'
import { readSimpleIndex, readSimplePage, SIMPLE_ACCEPT, type SimpleFile } from '../upstream/pypi-page.js'
import { wheelsFirst } from './distribution-file.js'

/** The first one that an index names is checked. Only SHA-256 can be compared with a file that is here. */
const ALGORITHMS = ['sha256', 'sha512', 'sha384', 'sha224', 'sha1', 'md5'] as const

export function openPypiSource(base: string, token: string | undefined): Source {
  return new PypiSource(new SourceServer('pypi', base, { token }))
}

/** An index with the simple repository API, in JSON or HTML. */
export class PypiSource implements Source {
  readonly manager = 'pypi'

  /** @param server the index, as in pip's `index-url` */
  constructor(readonly server: SourceServer) {}

  refOf(name: string): PackageRef {
    return parsePackageRef(PYPI.qualifiedName(name.replace(/^pypi:/, '')))
  }

  async list(): Promise<SourceNames> {
    await refuseDevpiMirror(this.server)
    const index = await this.server.document(`${this.server.base}/`, { accept: SIMPLE_ACCEPT })
    const names = [...new Set(this.#parse(index, readSimpleIndex).map(PYPI.canonicalName))]
    return { names: completeNames(this.server.base, { names, gap: undefined }), areOwn: false }
  }

  async read(name: string): Promise<SourcePackage> {
    const ref = this.refOf(name)
    const project = PYPI.nativeName(ref)
    const releases = new Map<string, { version: Version; files: SimpleFile[] }>()
    const left: Record<'otherFiles' | 'yankedFiles' | 'hashes', string[]> = {
      otherFiles: [],
      yankedFiles: [],
      hashes: [],
    }
    for (const file of this.#parse(
      await this.server.packageDocument(projectAddress(project)),
      readSimplePage,
    )) {
      const named = parseDistributionName(file.name, project)
      if (named?.project !== project) {
        left.otherFiles.push(file.name)
        continue
      }
      const release = releases.get(PEP_440.identity(named.version)) ?? { version: named.version, files: [] }
      release.files.push(file)
      releases.set(PEP_440.identity(named.version), release)
    }
    const versions = [...releases.values()].map(({ version, files: all }): SourceVersion => {
      // A yank here is for a whole release, so a single yanked file would be installed again.
      const yanked = all.every((file) => file.yanked !== undefined)
      const moved = all.filter((file) => yanked || file.yanked === undefined)
      left.yankedFiles.push(...all.flatMap((file) => (moved.includes(file) ? [] : file.name)))
      const files = wheelsFirst(moved.map(fileOf))
      left.hashes.push(...files.flatMap((file) => (file.hash === undefined ? file.name : [])))
      const times = all.flatMap(({ uploadTime }) => timeOf(uploadTime) ?? [])
      return {
        version,
        files,
        yanked,
        archiveUrl: '',
        hash: undefined,
        deprecated: undefined,
        yankReason: all.find((file) => file.yanked)?.yanked,
        publishedAtMs: times.length === 0 ? undefined : Math.min(...times),
      }
    })
    const leftBehind = Object.entries(left).flatMap(([what, files]) =>
      files.length === 0 ? [] : [{ package: name, what, files } as LeftBehind],
    )
    return { name, ref, manager: 'pypi', versions, tags: new Map(), maintainers: [], refused: [], leftBehind }
  }

  #parse<T>(
    { text, contentType, url }: SourceDocument,
    read: (text: string, contentType: string, url: string) => T,
  ): T {
    const { base } = this.server
    const { host } = new URL(url)
    // pypiserver sends unknown names to PyPI. A public package must not become one of this registry.
    if (host !== new URL(base).host)
      throw new SourceTrouble({
        reason: 'PACKAGE_NOT_FOUND',
        message: `${base} leads to another index, at ${host}`,
        help: 'check the name. To take packages from there, name that index',
      })
    try {
      return read(text, contentType, url)
    } catch (cause) {
      throw new SourceTrouble({
        reason: 'UNREACHABLE',
        message: `${url} is no page of a simple index: ${(cause as Error).message}`,
        help: "give the address from pip's index-url, such as https://pypi.example.org/simple/",
        cause,
      })
    }
  }
}

function fileOf({ name, url, hashes }: SimpleFile): SourceFile {
  const algorithm = ALGORITHMS.find((each) => each in hashes)
  return { name, archiveUrl: url, hash: algorithm && { algorithm, digest: hashes[algorithm] as string } }
}
