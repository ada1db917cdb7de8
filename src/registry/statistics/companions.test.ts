import { describe, expect, test } from 'vitest'
import type { Dependency, DependencyKind } from '../../model/metadata.js'
import { packageKey, parsePackageRef } from '../../model/package-id.js'
import { companionsOf, usageOf } from './companions.js'

function needs(kind: DependencyKind, ...names: string[]): readonly Dependency[] {
  return names.map((name) => ({ ...parsePackageRef(name), requirement: '*', kind }))
}

/** 100 packages, of which all need `libc` and five need `jpeg`. */
const usual = usageOf(
  Array.from({ length: 100 }, (_, at) => needs('normal', 'libc', ...(at < 5 ? ['jpeg'] : []))),
)

function namesOf(to: string, dependents: readonly (readonly Dependency[])[]): string[] {
  return companionsOf(parsePackageRef(to), dependents, usual).map(({ ref }) => packageKey(ref))
}

describe('a package', () => {
  test('that everybody uses is not recommended, however many dependents use it', () => {
    const dependents = [
      needs('normal', 'png', 'libc', 'jpeg'),
      needs('normal', 'png', 'libc', 'jpeg'),
      needs('normal', 'png', 'libc'),
    ]
    expect(namesOf('png', dependents)).toEqual(['jpeg'])
  })

  test('that most dependents use comes before one that few use', () => {
    const dependents = [
      needs('normal', 'png', 'jpeg', 'rare'),
      needs('normal', 'png', 'tiff', 'rare'),
      needs('normal', 'png', 'tiff'),
      needs('normal', 'png', 'tiff'),
    ]
    expect(namesOf('png', dependents)).toEqual(['tiff', 'rare'])
  })

  test('is counted once for each dependent, in whatever spelling', () => {
    const dependents = [needs('normal', 'png', 'gif-lib', 'Gif_Lib'), needs('normal', 'PNG', 'gif_lib')]
    expect(companionsOf(parsePackageRef('png'), dependents, usual)).toMatchObject([{ shared: 2 }])
  })

  test('that runs is not recommended with a tool of the same dependents', () => {
    const dependents = [1, 2].map(() => [
      ...needs('dev', 'lint', 'test-runner'),
      ...needs('normal', 'web', 'router'),
    ])
    expect(namesOf('lint', dependents)).toEqual(['test-runner'])
    expect(namesOf('web', dependents)).toEqual(['router'])
  })
})
