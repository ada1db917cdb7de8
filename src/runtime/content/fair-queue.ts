/** Lets a few tasks run at once, but only one of each sender. Senders take turns, so one with many tasks delays another by one at most. */
export class FairQueue {
  /** The tasks that wait, by sender. The sender whose turn is next comes first. */
  readonly #waiting = new Map<string, (() => void)[]>()
  readonly #running = new Set<string>()

  constructor(private readonly runningMax: number) {}

  async run<T>(sender: string, task: () => Promise<T>): Promise<T> {
    await new Promise<void>((start) => {
      const waiting = this.#waiting.get(sender) ?? []
      waiting.push(start)
      this.#waiting.set(sender, waiting)
      this.#startNext()
    })
    try {
      return await task()
    } finally {
      this.#running.delete(sender)
      const waiting = this.#waiting.get(sender) ?? []
      this.#waiting.delete(sender)
      if (waiting.length > 0) this.#waiting.set(sender, waiting)
      this.#startNext()
    }
  }

  #startNext(): void {
    for (const [sender, waiting] of this.#waiting) {
      if (this.#running.size >= this.runningMax) return
      if (this.#running.has(sender)) continue
      this.#running.add(sender)
      waiting.shift()?.()
    }
  }
}
