import { ECOSYSTEMS } from '../model/advisory.js'
import { MarketplaceError } from '../model/error.js'
import type { RegistryContext } from '../registry/context.js'
import { readStale } from '../registry/read-view.js'
import type { StartupContext } from './startup.js'

/** The first round waits, because a node that starts has more urgent work. */
const FIRST_ROUND_MS = 10_000
const GAUGE_MS = 30_000

/** Begins to read the SBOMs of images, and to say how old the advisories are. */
export function startInventory(
  { metrics, closers }: StartupContext,
  { inventory, state }: RegistryContext,
): void {
  inventory.start(FIRST_ROUND_MS)
  const help = 'Time since advisories of an ecosystem were last imported.'
  const measure = () =>
    // stale: an alert counts in days.
    readStale(state, ({ advisories }) => {
      for (const ecosystem of ECOSYSTEMS) {
        const found = advisories.lastImport(ecosystem)
        if (found)
          metrics.gauge('advisories_age_seconds', help, (Date.now() - found.importedAtMs) / 1000, {
            ecosystem,
          })
      }
    }).catch((error: unknown) => {
      if (!(error instanceof MarketplaceError)) throw error
    })
  const timer = setInterval(measure, GAUGE_MS).unref()
  void measure()
  closers.add('age of advisories', async () => clearInterval(timer))
}
