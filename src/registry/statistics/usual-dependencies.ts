import type { Dependency } from '../../model/metadata.js'
import { packageKey } from '../../model/package-id.js'
import type { StateView } from '../../state/state-view.js'
import { type Usage, usageOf } from './companions.js'

/** The sample has versions from at least this many places of the log, and from less than twice as many. */
const PLACES_MIN = 64
/** Most versions from one place. */
const PLACE_ENTRIES = 4

/**
 * Knows what packages of this registry depend on in general, from a sample of the whole log. The places follow from the log index alone,
 * and most of them stay the same while the log grows. So all nodes compare with the same packages.
 */
export class UsualDependencies {
  #read: { readonly lastPlace: number; readonly usage: Usage } | undefined

  async usage(view: StateView): Promise<Usage> {
    const places = placesIn(view.appliedIndex)
    const lastPlace = places.at(-1) ?? 0
    if (this.#read?.lastPlace === lastPlace) return this.#read.usage
    const found = new Map<string, readonly Dependency[]>()
    for (const place of places)
      for (const { id } of await view.listRecent(place + 1, PLACE_ENTRIES))
        found.set(packageKey(id), view.version(id)?.metadata.dependencies ?? [])
    const usage = usageOf([...found.values()])
    this.#read = { lastPlace, usage }
    return usage
  }
}

/** Returns the multiples of a power of two up to a log index. */
export function placesIn(appliedIndex: number): readonly number[] {
  let step = 1
  while (appliedIndex / (step * 2) >= PLACES_MIN) step *= 2
  return Array.from({ length: Math.floor(appliedIndex / step) }, (_, at) => (at + 1) * step)
}
