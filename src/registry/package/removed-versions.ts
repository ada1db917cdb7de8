import { MarketplaceError } from '../../model/error.js'
import { packageKey, parsePackageRef } from '../../model/package-id.js'
import { inTime } from '../../runtime/clock.js'
import type { PackageRecord } from '../../state/package/packages.js'
import type { StateView } from '../../state/state-view.js'
import type { RegistryContext } from '../context.js'

/** So many removed versions are named in an error. */
const NAMED_MAX = 5

/** The versions that plugins take away from one resolution. */
export class RemovedVersions {
  /** Such as `acme/web@1.2.0`. */
  readonly #removed = new Set<string>()

  constructor(
    private readonly context: Pick<RegistryContext, 'plugins' | 'clock'>,
    private readonly view: StateView,
    private readonly leftMs: () => number,
  ) {}

  /** Asks the plugins about packages, before the solver gets them. @throws DEADLINE, and what the plugins throw */
  ask(keys: readonly string[]): Promise<void> | undefined {
    return this.context.plugins.isEmpty || keys.length === 0 ? undefined : this.#ask(keys)
  }

  /** Returns the package without the versions that were taken away. */
  without(record: PackageRecord): PackageRecord {
    if (this.#removed.size === 0) return record
    const name = packageKey(record.ref)
    const versions = record.versions.filter(({ version }) => !this.#removed.has(`${name}@${version}`))
    return { ...record, versions }
  }

  /** Adds to an error which versions were taken away. Without them, it may seem wrong. */
  explain(error: MarketplaceError): MarketplaceError {
    if (this.#removed.size === 0) return error
    const names = [...this.#removed]
    const more = names.length > NAMED_MAX ? ` and ${names.length - NAMED_MAX} more` : ''
    const { reason, message, help, field, details } = error
    const removed = `plugins of the registry took away ${names.slice(0, NAMED_MAX).join(', ')}${more}`
    return new MarketplaceError({ reason, message: `${message}; ${removed}`, help, field, details })
  }

  async #ask(keys: readonly string[]): Promise<void> {
    const packages = keys.flatMap((key) => {
      const record = this.view.package(parsePackageRef(key))
      if (record === undefined) return []
      const versions = record.versions.map(({ version, kind, publishedAtMs, yanked, deprecated }) => ({
        version,
        kind,
        yanked,
        deprecated,
        publishedAt: new Date(publishedAtMs).toISOString(),
      }))
      return [{ name: packageKey(record.ref), versions }]
    })
    if (packages.length === 0) return
    const now = new Date(this.view.logTimeMs).toISOString()
    const { remove } = await this.#inTime(this.context.plugins.beforeResolve({ now, packages }))
    for (const { name, version } of remove) this.#removed.add(`${name}@${version}`)
  }

  /** A resolution ends at its deadline, even if a plugin has not answered. */
  async #inTime<T>(answer: Promise<T>): Promise<T> {
    const error = new MarketplaceError({
      reason: 'DEADLINE',
      message: 'the plugins of the registry took too long for this resolution',
      help: 'try again later, or ask an admin of the registry about its plugins',
    })
    return inTime(this.context.clock, this.leftMs(), answer, () => error)
  }
}
