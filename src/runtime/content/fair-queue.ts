/** Lets a few tasks run at once, but only one of each sender. Senders take turns, so one with many tasks delays another by one at most. */
export class FairQueue {
  /** The tasks that wait, by sender. The sender whose turn is next comes first. */
  readonly #waiting = new Map<string, (() => void)[]>()
  readonly #running = new Set<string>()
  /** The sender whose task has begun less than `headStartMs` ago, and is still running. */
  #newest: { readonly sender: string; readonly timer: NodeJS.Timeout } | undefined

  /** @param headStartMs no other task starts until the newest has run for this long. So only slow tasks run beside others */
  constructor(
    private readonly runningMax: number,
    private readonly headStartMs = 0,
  ) {}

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
      if (this.#newest?.sender === sender) this.#endHeadStart()
      const waiting = this.#waiting.get(sender) ?? []
      this.#waiting.delete(sender)
      if (waiting.length > 0) this.#waiting.set(sender, waiting)
      this.#startNext()
    }
  }

  #startNext(): void {
    for (const [sender, waiting] of this.#waiting) {
      if (this.#running.size >= this.runningMax || this.#newest !== undefined) return
      if (this.#running.has(sender)) continue
      this.#running.add(sender)
      if (this.headStartMs > 0) this.#beginHeadStart(sender)
      waiting.shift()?.()
    }
  }

  #beginHeadStart(sender: string): void {
    const timer = setTimeout(() => {
      this.#endHeadStart()
      this.#startNext()
    }, this.headStartMs)
    this.#newest = { sender, timer }
  }

  #endHeadStart(): void {
    clearTimeout(this.#newest?.timer)
    this.#newest = undefined
  }
}
