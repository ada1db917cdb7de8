import type { AccessSettings } from '../../src/access/access-store.js'

/**
 * The access settings that nodes decide by, beside those in their state: after one change they are the same on all, and who has applied a change
 * decides by it.
 */
export class AccessAgreement {
  /** By the log index of the change that they come from, in order. */
  readonly #known = new Map<number, { readonly text: string; readonly by: string }>()
  /** Those that each node had last, which are another object after each change. */
  readonly #last = new Map<string, AccessSettings | undefined>()
  #newest = 0

  constructor(private readonly report: (violation: string) => void) {}

  /** Cheap, unless something changed. */
  look(by: string, settings: AccessSettings | undefined, appliedIndex: number): void {
    const at = settings?.changedIndex ?? 0
    if (settings !== undefined && this.#last.get(by) !== settings) this.#compare(by, settings)
    this.#last.set(by, settings)
    if (at >= this.#newest) return
    const missed = [...this.#known.keys()].find((index) => index > at && index <= appliedIndex)
    if (missed !== undefined)
      this.report(`${by} has applied ${appliedIndex}, and decides without the change to access at ${missed}`)
  }

  #compare(by: string, settings: AccessSettings): void {
    const at = settings.changedIndex
    const text = JSON.stringify(settings)
    const known = this.#known.get(at)
    if (known === undefined) this.#known.set(at, { text, by })
    else if (known.text !== text)
      this.report(`the access settings of ${at} are ${text} on ${by} and ${known.text} on ${known.by}`)
    this.#newest = Math.max(this.#newest, at)
  }
}
