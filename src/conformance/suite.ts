import { describe } from 'vitest'

/** Implementations that use a disk or a network can need longer than vitest's default of five seconds per test. */
const TEST_MS = 180_000
/** Time limit for opening and closing the implementation under test, such as a cluster of three nodes. */
export const HOOK_MS = 120_000

/**
 * Defines a suite whose tests run in order, whatever the vitest configuration says. Some tests compare counts from
 * before and after a change.
 */
export function suite(name: string, tests: () => void): void {
  describe(name, { timeout: TEST_MS, concurrent: false, shuffle: false }, tests)
}

/** Returns the promise itself. Used for implementations that run in real time, which need no `settle`. */
export function atOnce<T>(promise: Promise<T>): Promise<T> {
  return promise
}
