/** A running timer. */
export interface Timer {
  cancel(): void
}

/** The only source of time. Simulations use their own. */
export interface Clock {
  /** Milliseconds that never go back, for durations and deadlines. */
  monotonicMs(): number
  /** Milliseconds since the Unix epoch by the clock of this machine, for time stamps. */
  wallMs(): number
  /** Calls the callback once, after at least delayMs. */
  after(delayMs: number, callback: () => void): Timer
}

/** Resolves after delayMs, or as soon as `signal` is aborted. */
export function pause(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted) return Promise.resolve()
  return new Promise((resolve) => {
    const abort = () => {
      timer.cancel()
      resolve()
    }
    signal?.addEventListener('abort', abort, { once: true })
    const timer = clock.after(delayMs, () => {
      signal?.removeEventListener('abort', abort)
      resolve()
    })
  })
}

/** The longest delay of a JavaScript timer, a signed 32-bit number. A longer one fires immediately. */
const TIMER_MS_MAX = 2 ** 31 - 1

/** Starts a timer of any length. With `Infinity` it never fires. Every real clock uses this function. */
export function startTimer(delayMs: number, callback: () => void): Timer {
  let handle: ReturnType<typeof setTimeout>
  const wait = (leftMs: number) => {
    const nextMs = Math.min(leftMs, TIMER_MS_MAX)
    handle = setTimeout(() => (leftMs > nextMs ? wait(leftMs - nextMs) : callback()), nextMs)
  }
  wait(delayMs)
  return { cancel: () => clearTimeout(handle) }
}

/** Returns the result of `work`. @throws what `late` makes, if it takes longer than `limitMs` */
export function inTime<T>(clock: Clock, limitMs: number, work: Promise<T>, late: () => Error): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = clock.after(limitMs, () => reject(late()))
    work.then(resolve, reject).finally(() => timer.cancel())
  })
}
