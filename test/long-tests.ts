// `make test` has a time budget, because it runs on every commit. `make test-long` has the rest.

/** Whether this is `make test-long`. */
export const IS_LONG = process.env.LONG_TESTS === '1'

/** `make test` leaves these out. They are slow, and about code that seldom changes. */
export const LONG_FILES = ['src/rpc/descriptors.test.ts']

/** These repeat their checks for more cases if {@link IS_LONG}. */
const LONGER_FILES = ['test/conformance/market.test.ts', 'test/integration/access-matrix.test.ts']

/** @param part such as `2/3` for every third file, beginning with the second */
export function longFiles(part = '1/1'): string[] {
  const [first = 1, step = 1] = part.split('/').map(Number)
  return [...LONG_FILES, ...LONGER_FILES].filter((_, at) => at % step === first - 1)
}
