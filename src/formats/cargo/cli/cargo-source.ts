import { asTable, entryOf, type Table, tableOf, textOf } from '../../../archive/plain-value.js'
import { completeNames, readListing } from '../../../cli/moving/listing.js'
import { refusePublicNames } from '../../../cli/moving/public-mirror.js'
import {
  type Refused,
  readable,
  type Source,
  type SourceNames,
  type SourcePackage,
  timeOf,
} from '../../../cli/moving/source.js'
import { type SourceServer, SourceTrouble } from '../../../cli/moving/source-server.js'
import { bareAddress, isAliased } from '../../../model/index-alias.js'
import { quietly } from '../../../model/quietly.js'
import { parseVersion } from '../../../model/version.js'
import { parseCrateName } from '../gateway/crate-name.js'
import { indexPathOf } from '../model/cargo-format.js'

const PAGE_ENTRIES = 100

interface Config {
  /** Where archives are, with or without markers (Cargo Book, "Index format"). */
  readonly dl: string
  /** Address of the web API. Undefined if the registry has none: then it has no search and no owners. */
  readonly api: string | undefined
}

/** A cargo registry with a sparse index. */
export class CargoSource implements Source {
  readonly manager = 'cargo'
  readonly refOf = parseCrateName
  #config: Promise<Config> | undefined

  /** @param server the index, without `sparse+` */
  constructor(readonly server: SourceServer) {}

  async list(): Promise<SourceNames> {
    const api = await this.#api()
    const listing = await readListing(PAGE_ENTRIES, async (page) => {
      const found = parsed(
        await this.server.text(`${api}/api/v1/crates?q=&per_page=${PAGE_ENTRIES}&page=${page}`),
      )
      const names = tablesOf(found, 'crates').flatMap((each) => textOf(each, 'name') || [])
      return { names, total: entryOf(tableOf(found, 'meta'), 'total') }
    })
    const names = completeNames(this.server.base, listing)
    // The search of a group or a proxy also finds the crates that it has cached.
    refusePublicNames(this.server, this.manager, names)
    return { names, areOwn: true }
  }

  async read(name: string): Promise<SourcePackage> {
    const ref = this.refOf(name)
    const { dl } = await this.#read()
    const lines = (await this.server.text(`${this.server.base}/${indexPathOf(name)}`)).split('\n')
    const refused: Refused[] = []
    const versions = readable(
      lines.filter((line) => line.trim() !== '').map(parsed),
      (entry) => {
        const [spelled, version, cksum] = ['name', 'vers', 'cksum'].map((field) => textOf(entry, field) ?? '')
        return {
          version: parseVersion(version as string),
          archiveUrl: archiveUrl(dl, spelled || name, version as string, cksum as string),
          hash: cksum ? { algorithm: 'sha256' as const, digest: cksum } : undefined,
          publishedAtMs: timeOf(entryOf(entry, 'pubtime')),
          deprecated: undefined,
          yanked: entryOf(entry, 'yanked') === true,
          innerDependencies: tablesOf(entry, 'deps')
            .filter((each) => this.#isOwn(textOf(each, 'registry')))
            .flatMap((each) => textOf(each, 'name') ?? []),
        }
      },
      (entry, error) => refused.push({ package: name, version: textOf(entry, 'vers'), error }),
    )
    return {
      name,
      ref,
      manager: 'cargo',
      versions,
      tags: new Map(),
      maintainers: await this.#owners(name),
      refused,
    }
  }

  /** No registry means that of the index (Cargo Book, "Index format"). Some write their own address instead. */
  #isOwn(registry: string | undefined): boolean {
    return !registry || isAliased([bareAddress(this.server.base)], registry)
  }

  /** A registry may have no list of owners, or show it to nobody. */
  async #owners(name: string): Promise<string[]> {
    try {
      const found = parsed(await this.server.text(`${await this.#api()}/api/v1/crates/${name}/owners`))
      return tablesOf(found, 'users').flatMap((each) => textOf(each, 'login') ?? [])
    } catch (error) {
      if (error instanceof SourceTrouble) return []
      throw error
    }
  }

  async #api(): Promise<string> {
    const { api } = await this.#read()
    if (api !== undefined) return api
    throw new SourceTrouble({
      reason: 'UNSUPPORTED',
      message: `the registry ${this.server.base} has no web API, so it cannot list its crates`,
      help: 'name the crates, or list them in a file: --packages FILE',
    })
  }

  #read(): Promise<Config> {
    this.#config ??= this.server.json('/config.json').then((value) => {
      const config = asTable(value)
      const dl = textOf(config, 'dl')
      if (dl === undefined)
        throw new SourceTrouble({
          reason: 'UNREACHABLE',
          message: `${this.server.base}/config.json is not the configuration of a cargo index`,
          help: 'give the address of the index, as in `index = "sparse+…"` of your cargo configuration',
        })
      const api = textOf(config, 'api')?.replace(/\/$/, '')
      // Cargo sends its token to the same hosts (Cargo Book, "Index configuration").
      if (api !== undefined) this.server.authorize(api)
      if (entryOf(config, 'auth-required') === true) this.server.authorize(dl)
      return { dl, api }
    })
    return this.#config
  }
}

function tablesOf(table: Table, key: string): Table[] {
  const list = entryOf(table, key)
  return (Array.isArray(list) ? list : []).map(asTable).filter((each) => each !== undefined)
}

function archiveUrl(dl: string, name: string, version: string, cksum: string): string {
  const markers: Readonly<Record<string, string>> = {
    crate: name,
    version,
    prefix: prefixOf(name),
    lowerprefix: prefixOf(name.toLowerCase()),
    'sha256-checksum': cksum,
  }
  const filled = dl.replace(/\{([a-z0-9-]+)\}/g, (whole, marker: string) => markers[marker] ?? whole)
  return filled === dl ? `${dl}/${name}/${version}/download` : filled
}

/** The folders of a crate in the index, in the case of its name. */
function prefixOf(name: string): string {
  if (name.length <= 2) return String(name.length)
  return name.length === 3 ? `3/${name[0]}` : `${name.slice(0, 2)}/${name.slice(2, 4)}`
}

/** @throws SourceTrouble */
function parsed(text: string): Table {
  const value = quietly(() => asTable(JSON.parse(text)))
  if (value !== undefined) return value
  throw new SourceTrouble({
    reason: 'UNREACHABLE',
    message: `the registry answered with ${/^\s*</.test(text) ? 'a web page' : 'something else'} instead of JSON`,
    help: 'check the address of the index, and whether it needs a token',
  })
}
