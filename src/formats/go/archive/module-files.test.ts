import fc from 'fast-check'
import { expect, test } from 'vitest'
import { readGoMod } from './go-mod.js'
import { entriesProblem, MODULE_LIMITS, packedFiles } from './module-files.js'

test('a go.mod may quote its names, and have blocks and comments', () => {
  const text =
    '// Deprecated: no\r\nmodule (\r\n  "a.org/b" // here\r\n)\r\ngo 1.24.0\nrequire c.org/d v1.0.0\nrequire (\n\te.org/f v0.1.0 // indirect; why\n)\nexclude (\n g.org/h v1.0.0\n)'
  expect(readGoMod(text)).toEqual({
    module: 'a.org/b',
    go: '1.24.0',
    retractions: [],
    requirements: [
      { path: 'c.org/d', version: 'v1.0.0', isIndirect: false },
      { path: 'e.org/f', version: 'v0.1.0', isIndirect: true },
    ],
  })
})

test('what counts as vendored depends on the version of the language', () => {
  const files = [
    'go.mod',
    'vendor/modules.txt',
    'vendor/a/b.go',
    'pkg/vendor/c.go',
    'sub/go.mod',
    'sub/d/e.go',
  ].map((path) => ({ path }))
  const packed = (language: string) => packedFiles(files, language).map(({ path }) => path)
  expect([packed('1.23'), packed('1.24')]).toEqual([
    ['go.mod', 'vendor/modules.txt'],
    ['go.mod', 'pkg/vendor/c.go'],
  ])
})

test.each([
  ['data', MODULE_LIMITS.bytesMax],
  ['go.mod', MODULE_LIMITS.manifestBytesMax],
  ['LICENSE', MODULE_LIMITS.manifestBytesMax],
])('%s can have %i bytes, and no more', (path, sizeBytes) => {
  expect(entriesProblem([{ path, sizeBytes }])).toBeUndefined()
  expect(entriesProblem([{ path, sizeBytes: sizeBytes + 1 }])).toContain(String(sizeBytes))
})

test('two entries collide as if each of their folders were compared', () => {
  const element = fc.constantFrom('a', 'A', 'a.b', 'a b', 'é', 'É')
  const entry = fc.record({
    elements: fc.array(element, { minLength: 1, maxLength: 3 }),
    isFolder: fc.boolean(),
  })
  const property = fc.property(fc.array(entry, { maxLength: 5 }), (entries) => {
    const all = entries.flatMap(({ elements, isFolder }) =>
      elements.map((_, at) => ({
        path: elements.slice(0, at + 1).join('/'),
        isFolder: isFolder || at < elements.length - 1,
      })),
    )
    const collides = all.some((one, at) =>
      all
        .slice(0, at)
        .some(
          (other) =>
            one.path.toLowerCase() === other.path.toLowerCase() &&
            !(one.path === other.path && one.isFolder && other.isFolder),
        ),
    )
    const problem = entriesProblem(
      entries.map(({ elements, isFolder }) => ({ path: elements.join('/'), isFolder, sizeBytes: 0 })),
    )
    expect(problem !== undefined).toBe(collides)
  })
  fc.assert(property, { seed: 1, numRuns: 2_000 })
})
