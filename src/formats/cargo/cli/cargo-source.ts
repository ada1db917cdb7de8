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
import { indexAddress } from '../upstream/cargo-adapter.js'
import type { CargoSettings } from '../upstream/cargo-settings.js'
import { parseCargoSettings } from '../upstream/cargo-settings.js'
import { crateUrl } from '../upstream/index-document.js'

const PAGE_ENTRIES = 100

/** A cargo registry with a sparse index. */
export class CargoSource implements Source {
  readonly manager = 'cargo'
  readonly refOf = parseCrateName
  #settings: Promise<CargoSettings> | undefined

  /** @param server the index, without `sparse+` */
  constructor(readonly server: SourceServer) {}

  async list(): Promise<SourceNames> {
    const api = await this.#api()
    const listing = await readListing(PAGE_ENTRIES, async (page) => {
      const { text } = await this.server.document(
        `${api}/api/v1/crates?q=&per_page=${PAGE_ENTRIES}&page=${page}`,
      )
      const found = parsed(text)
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
    const { template } = await this.#read()
    const lines = (await this.server.packageDocument(indexAddress(name))).text.split('\n')
    const refused: Refused[] = []
    const versions = readable(
      lines.filter((line) => line.trim() !== '').map(parsed),
      (entry) => {
        const [spelled, version, cksum] = ['name', 'vers', 'cksum'].map((field) => textOf(entry, field) ?? '')
        return {
          version: parseVersion(version as string),
          archiveUrl: crateUrl(template, spelled || name, version as string, cksum as string),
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
      const { text } = await this.server.document(`${await this.#api()}/api/v1/crates/${name}/owners`)
      return tablesOf(parsed(text), 'users').flatMap((each) => textOf(each, 'login') ?? [])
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

  #read(): Promise<CargoSettings> {
    this.#settings ??= this.server.document(`${this.server.base}/config.json`).then(({ text }) => {
      const settings = parseCargoSettings(text)
      if (settings === undefined)
        throw new SourceTrouble({
          reason: 'UNREACHABLE',
          message: `${this.server.base}/config.json is not the configuration of a cargo index`,
          help: 'give the address of the index, as in `index = "sparse+…"` of your cargo configuration',
        })
      // Cargo sends its token to the same hosts (Cargo Book, "Index configuration").
      if (settings.api !== undefined) this.server.authorize(settings.api)
      if (settings.isAuthRequired) this.server.authorize(settings.template)
      return settings
    })
    return this.#settings
  }
}

function tablesOf(table: Table, key: string): Table[] {
  const list = entryOf(table, key)
  return (Array.isArray(list) ? list : []).map(asTable).filter((each) => each !== undefined)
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
