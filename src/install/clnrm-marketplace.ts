import { join, resolve } from 'node:path'
import type { MarketplaceClient, SearchAnswer, SearchRequest } from '../client/marketplace-client.js'
import { defined } from '../model/assert.js'
import type { Digest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import type { KeyId } from '../model/metadata.js'
import { foldedKey, formatPackageId, type PackageId, packageKey } from '../model/package-id.js'
import { install } from './install.js'
import { type Installation, projectOf } from './installation.js'
import type { Reporter } from './reporter.js'
import { parseWanted } from './wanted-package.js'

/** The kind of package that clnrm runs. */
const VALIDATOR = 'validator'

export interface ClnrmOptions {
  /**
   * Folder to install into: the nearest parent with a `ggen-market.lock`, else the folder itself. Default: the working folder of the
   * process.
   */
  readonly folder?: string | undefined
  /** Receives progress and notes. Default: none. */
  readonly reporter?: Reporter | undefined
}

/** The validators to search for; both conditions must be met. */
export interface ValidatorQuery {
  /** Search words, as a user types them. Default: any package. */
  readonly query?: string | undefined
  /** Capability that the package must declare, ignoring case. If there are several, one is enough. */
  readonly capability?: string | readonly string[] | undefined
}

/** An installed validator. */
export interface InstalledValidator {
  readonly id: PackageId
  /** Absolute. */
  readonly folder: string
  readonly sha256: Digest
  /** Keys whose signatures were verified. */
  readonly keyIds: readonly KeyId[]
}

/**
 * Finds and installs validators for clnrm from any registry that a client reaches.
 *
 * ```ts
 * const clnrm = new ClnrmMarketplace(client)
 * const { hits } = await clnrm.searchValidators({ capability: 'json-schema' })
 * const { folder } = await clnrm.installValidator('acme/schema-check@^1.0')
 * ```
 */
export class ClnrmMarketplace {
  readonly #place: Installation

  constructor(
    private readonly client: MarketplaceClient,
    private readonly options: ClnrmOptions = {},
  ) {
    this.#place = projectOf(resolve(options.folder ?? '.'))
  }

  /**
   * Searches packages of kind `validator` by words or by capability. Without either it returns all of them.
   * @param wanted words, or {@link ValidatorQuery}
   */
  searchValidators(
    wanted: string | ValidatorQuery = '',
    request: Omit<SearchRequest, 'query'> = {},
  ): Promise<SearchAnswer> {
    const { query = '', capability = [] } = typeof wanted === 'string' ? { query: wanted } : wanted
    const capabilities = typeof capability === 'string' ? [capability] : capability
    const filter = {
      ...request.filter,
      kinds: [VALIDATOR],
      ...(capabilities.length > 0 && { capabilities }),
    }
    return this.client.search({ ...request, query, filter })
  }

  /**
   * Installs a validator and its dependencies, or nothing, like `ggen-market add`. It verifies hashes and signatures and records the
   * versions in the project's lock.
   * @param name `NAME` or `NAME@REQUIREMENT`; `1.2` means `^1.2`
   * @throws INVALID_ARGUMENT if the package is not a validator; INVALID_NAME, INVALID_REQUIREMENT and the errors of {@link install}
   */
  async installValidator(name: string): Promise<InstalledValidator> {
    const wanted = parseWanted(name)
    const { version: found } = await this.client.resolveVersion(wanted.ref, wanted.requirement ?? '*')
    const { kind, id } = (await this.client.get(found.id)).version.metadata
    if (kind !== VALIDATOR) throw noValidator(id, kind)
    const { installed } = await install(this.client, this.#place, { wanted: [wanted] }, this.options.reporter)
    const { locked, path } = defined(
      installed.find((each) => foldedKey(each.locked.id) === foldedKey(wanted.ref)),
      'what was named is installed',
    )
    const { contentHash, keyIds } = locked
    return {
      id: locked.id,
      folder: join(this.#place.folder, path),
      sha256: contentHash.digest,
      keyIds,
    }
  }
}

function noValidator(id: PackageId, kind: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'name',
    message: `${formatPackageId(id)} is not a validator, but has the kind ${kind}`,
    help: `nothing was installed; use \`ggen-market add ${packageKey(id)}\` for packages of other kinds`,
  })
}
