import { readFileSync } from 'node:fs'
import { quietly } from '../model/quietly.js'

/**
 * Limits how long a thread works. Time in which it only waits for a processor does not count: on a busy machine that would fail plugins that do
 * nothing wrong. Only Linux tells the two apart. Elsewhere all time counts.
 */
export class ThreadTime {
  /** Its number on Linux. */
  thread: string | undefined

  /**
   * Calls `onEnd` once the thread has worked for so long from now on.
   * @param passedMsMax ends it even if the thread got no processor
   * @returns what stops that
   */
  limit(limitMs: number, passedMsMax: number, onEnd: () => void): () => void {
    const [beganMs, workedMs] = [performance.now(), this.#workedMs()]
    let timer: NodeJS.Timeout
    const look = () => {
      const passedMs = performance.now() - beganMs
      const restMs = limitMs - (this.thread === undefined ? passedMs : this.#workedMs() - workedMs)
      if (restMs <= 0 || passedMs > passedMsMax) onEnd()
      else timer = setTimeout(look, Math.ceil(Math.min(restMs, passedMsMax - passedMs + 1)))
    }
    timer = setTimeout(look, Math.min(limitMs, passedMsMax))
    return () => clearTimeout(timer)
  }

  #workedMs(): number {
    if (this.thread === undefined) return 0
    const stat = quietly(() => readFileSync(`/proc/self/task/${this.thread}/schedstat`, 'latin1'))
    // The first number is the time on a processor in nanoseconds.
    return Number.parseInt(stat ?? '0', 10) / 1e6
  }
}
