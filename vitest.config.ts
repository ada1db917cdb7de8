import { availableParallelism } from 'node:os'
import { fileURLToPath } from 'node:url'
import { defaultExclude, defineConfig } from 'vitest/config'
import { FailedTests } from './test/failed-tests.js'
import { IS_LONG, LONG_FILES, longFiles } from './test/long-tests.js'
import { LongestFirst, RecordTimes, SLOW_FILES } from './test/test-times.js'

/** `make test-unit`. */
const isQuick = process.env.QUICK_TESTS === '1'
/** These replace the tracer, the clock or the file system calls of their process, or count its open handles or uncaught errors. */
const ISOLATED = [
  'test/integration/{tracing,tracing-trouble,odd-answers,odd-requests,backup-interruption}.test.ts',
  'test/released/data.test.ts',
  'test/sim/simulation.test.ts',
]
/** `make test` sets this. Without it, a long file can be run by its name. */
const leftOut = process.env.SHORT_TESTS === '1' || isQuick ? LONG_FILES : []

export default defineConfig({
  // `await using` is lowered: Node 20 does not parse it.
  oxc: { target: 'es2022' },
  resolve: {
    alias: [
      // Vite would take its other build, and the packages that use it this one. Each knows only its own objects.
      { find: /^graphql$/, replacement: fileURLToPath(import.meta.resolve('graphql')) },
      { find: /^ggen-marketplace$/, replacement: fileURLToPath(new URL('src/index.ts', import.meta.url)) },
      {
        find: /^ggen-marketplace\/(server|embedded|conformance|order|trust)$/,
        replacement: fileURLToPath(new URL('src/$1.ts', import.meta.url)),
      },
    ],
  },
  test: {
    reporters: ['default', new FailedTests(), ...(process.env.RECORD === '1' ? [new RecordTimes()] : [])],
    sequence: { sequencer: LongestFirst },
    pool: 'forks',
    // Tests of clusters often wait for a timeout, and leave their core free. There are port ranges for 16 workers.
    maxWorkers: Math.min(16, Math.ceil(availableParallelism() * (isQuick ? 1 : 1.5))),
    // Only for tests that hang: machines differ in speed.
    testTimeout: 180_000,
    hookTimeout: 300_000,
    // Files that are not isolated share their processes and what those have imported. So each undoes what it changes in its process.
    projects: [
      { extends: true, test: { name: 'isolated', include: ISOLATED, exclude: leftOut } },
      {
        extends: true,
        test: {
          name: 'system',
          include: ['{test,console,examples,bench}/**/*.test.ts'],
          exclude: [...defaultExclude, ...ISOLATED, ...leftOut],
          isolate: false,
        },
      },
      {
        extends: true,
        test: {
          name: 'unit',
          include: ['src/**/*.test.ts'],
          exclude: [...(isQuick ? SLOW_FILES : []), ...leftOut],
          isolate: false,
        },
      },
      {
        extends: true,
        test: { name: 'long', include: IS_LONG ? longFiles(process.env.PART || undefined) : [] },
      },
    ],
  },
})
