import { asTable, entryOf } from '../../../archive/plain-value.js'
import type { ListedPackageFile } from '../../../cli/format-commands.js'
import {
  type Source,
  type SourceNames,
  type SourcePackage,
  type SourceVersion,
  timeOf,
} from '../../../cli/moving/source.js'
import { SourceServer, SourceTrouble } from '../../../cli/moving/source-server.js'
import { type PackageRef, parsePackageRef, splitAtVersion } from '../../../model/package-id.js'
import { quietly } from '../../../model/quietly.js'
import type { Version } from '../../../model/version.js'
import { fileName, GO } from '../model/go-format.js'
import { GO_VERSIONS } from '../model/go-versions.js'
import { fetchSmall, listedVersions, pathAtProxy } from '../upstream/go-adapter.js'

export function openGoSource(base: string, token: string | undefined): Source {
  return new GoSource(new SourceServer('go', base, { token }))
}

/** A listing also has the versions that name a commit, and the hash of each zip. */
export function openListedGoSource(server: SourceServer, files: readonly ListedPackageFile[]): Source {
  const zips = files.filter(({ path }) => path.endsWith('.zip'))
  return new GoSource(server, new Map(zips.map((each) => [GO_VERSIONS.parse(each.version), each])))
}

/** A module proxy. A name can have a version, because lists leave out those that name a commit. */
class GoSource implements Source {
  readonly manager = 'go'

  constructor(
    readonly server: SourceServer,
    private readonly zips?: ReadonlyMap<Version, ListedPackageFile>,
  ) {}

  refOf(name: string): PackageRef {
    return parsePackageRef(GO.qualifiedName(splitAtVersion(name).ref.replace(/^go:/, '')))
  }

  async list(): Promise<SourceNames> {
    throw new SourceTrouble({
      reason: 'UNSUPPORTED',
      message: 'a Go proxy has no list of its modules',
      help: 'name them, or list them in a file: --packages FILE',
    })
  }

  async read(name: string): Promise<SourcePackage> {
    const ref = this.refOf(name)
    const module = GO.nativeName(ref)
    const named = splitAtVersion(name).rest
    const listed = named === undefined ? await this.#versionsOf(module) : [GO_VERSIONS.parse(named)]
    if (!listed?.length)
      throw new SourceTrouble({
        reason: 'PACKAGE_NOT_FOUND',
        message: `${this.server.base} lists no version of ${module}`,
        help: 'check the address and the path. Name a version of a commit as PATH@VERSION',
      })
    const versions: SourceVersion[] = []
    for (const version of listed) versions.push(await this.#version(module, version))
    return {
      name: module,
      ref,
      manager: 'go',
      isPartial: named !== undefined,
      versions,
      tags: new Map(),
      maintainers: [],
      refused: [],
    }
  }

  async #versionsOf(module: string): Promise<readonly Version[] | undefined> {
    return this.zips ? [...this.zips.keys()] : this.server.ask((requests) => listedVersions(module, requests))
  }

  async #version(module: string, version: Version): Promise<SourceVersion> {
    const { server } = this
    const found = await server.ask((requests) =>
      fetchSmall(requests, pathAtProxy(module, fileName(version, 'info'))),
    )
    const info = asTable(quietly(() => JSON.parse(String(found?.bytes))))
    const name = fileName(version, 'zip')
    const { hash, sizeBytes } = this.zips?.get(version) ?? {}
    return {
      version,
      files: [{ name, archiveUrl: `${server.base}/${pathAtProxy(module, name)}`, hash, sizeBytes }],
      publishedAtMs: timeOf(entryOf(info, 'Time')),
      archiveUrl: '',
      hash: undefined,
      deprecated: undefined,
      yanked: false,
    }
  }
}
