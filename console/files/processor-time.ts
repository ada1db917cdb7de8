/** Returns the processor time that this process has used. A worker has one job at a time, so a difference is the time of that job. */
export function processorMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1_000
}

/**
 * Gives processor time to a step that only a wall clock can interrupt. If a busy machine has left it less than half, it starts again with
 * twice the timeout. Results are cached, so a moment of load must not spoil them.
 * @param step returns undefined after its timeout
 */
export function withProcessorTime<T>(
  allowedMs: number,
  step: (timeoutMs: number) => T | undefined,
  nowMs = processorMs,
): T | undefined {
  for (let timeoutMs = allowedMs; ; timeoutMs *= 2) {
    const startMs = nowMs()
    const result = step(timeoutMs)
    if (result !== undefined || nowMs() - startMs >= allowedMs / 2) return result
  }
}
