import type { Logger } from './logger.js'

/** Closes resources in the reverse order of opening. If one fails, the others are still closed. */
export class Closers {
  readonly #steps: { readonly what: string; close(): Promise<void> | void }[] = []

  add(what: string, close: () => Promise<void> | void): void {
    this.#steps.push({ what, close })
  }

  /** Adds a resource that disposes of itself, and returns it. */
  use<Resource extends AsyncDisposable>(what: string, resource: Resource): Resource {
    this.add(what, async () => resource[Symbol.asyncDispose]())
    return resource
  }

  async close(logger: Logger): Promise<void> {
    for (const { what, close } of this.#steps.splice(0).reverse()) {
      try {
        await close()
      } catch (error) {
        logger.error({ error, what }, 'failed to close a resource')
      }
    }
  }
}
