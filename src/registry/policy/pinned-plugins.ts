import { readWasmFile } from '../../archive/wasm-file.js'
import { MarketplaceError } from '../../model/error.js'
import type { StateView } from '../../state/state-view.js'
import type { RegistryContext } from '../context.js'

/** Keeps the plugins of this node the same as those in the state. */
export class PinnedPlugins implements Disposable {
  #seen = { appliedIndex: 0, rulesIndex: 0 }
  #stop: (() => void) | undefined

  constructor(private readonly parts: Pick<RegistryContext, 'state' | 'blobs' | 'plugins' | 'logger'>) {}

  start(): void {
    const { state } = this.parts
    const look = () => {
      if (state.applied.rulesIndex !== this.#seen.rulesIndex) void this.#look()
    }
    this.#stop = state.onLanded(look)
    look()
  }

  [Symbol.dispose](): void {
    this.#stop?.()
  }

  /** Takes the plugins of a view, unless a newer one was seen. Call it before plugins are asked: they must be as new as the state. */
  follow(view: StateView): void {
    const { appliedIndex } = view
    const { rulesIndex, plugins } = view.policies
    if (appliedIndex < this.#seen.appliedIndex) return
    const { blobs } = this.parts
    if (rulesIndex !== this.#seen.rulesIndex)
      this.parts.plugins.use(
        plugins.map(({ plugin, packageSha256, wasmSha256, ...rest }) => ({
          name: plugin,
          hash: wasmSha256,
          ...rest,
          bytes: async () => readWasmFile((await blobs.read(packageSha256)).body, packageSha256),
        })),
      )
    this.#seen = { appliedIndex, rulesIndex }
  }

  async #look(): Promise<void> {
    try {
      // Stale is enough: this runs after each flush, and callers of plugins follow their own view.
      await using view = await this.parts.state.view({ consistency: 'stale' })
      this.follow(view)
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      this.parts.logger.debug({ reason: error.reason }, 'could not read the list of plugins; trying again')
    }
  }
}
