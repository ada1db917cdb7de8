import { expect, test } from 'vitest'
import { GO_MOD_LIMITS, readGoMod } from './go-mod.js'

test.each([
  ['lines', 'a b\n', GO_MOD_LIMITS.linesMax - 2],
  ['characters', `a b${' '.repeat(1_020)}\n`, GO_MOD_LIMITS.lengthMax / 1_024 - 1],
])('a go.mod is read up to a number of %s', (_, line, count) => {
  const { module, requirements } = readGoMod(`module example.com/m\nrequire (\n${line.repeat(2 * count)}`)
  expect(module).toBe('example.com/m')
  expect(requirements).toHaveLength(count)
})
