import { expect, test } from 'vitest'
import { BODY_BUDGET_BYTES, GATEWAY_LIMITS } from '../gateway-limits.js'
import { MemoryBudget } from './memory-budget.js'
import { BODIES } from './route-table.js'

test('one caller gets two thirds, however many requests it makes, and the next one two thirds of the rest', () => {
  const budget = new MemoryBudget(900)
  const first = budget.reserve('ada')
  first.grow(400)
  budget.reserve('ada').grow(200)
  expect(() => budget.reserve('ada').grow(1)).toThrow('busy with other large requests')
  budget.reserve('bob').grow(200)
  expect(() => budget.reserve('bob').grow(1)).toThrow('busy')
  budget.reserve('carl').grow(60)
  first.release()
  budget.reserve('ada').grow(200)
})

test('a body that is only announced takes nothing', () => {
  const budget = new MemoryBudget(900)
  for (const caller of ['ada', 'bob', 'carl']) budget.reserve(caller).expect(600)
  expect(() => budget.reserve('dora').expect(601)).toThrow('busy')
  budget.reserve('dora').grow(600)
})

test('the largest bodies fit their budgets, and those of two publishers at once', () => {
  const { publishers, readers, anonymous } = BODY_BUDGET_BYTES
  const shared = new MemoryBudget(publishers)
  expect(() => {
    for (const caller of ['ada', 'bob']) shared.reserve(caller).grow(GATEWAY_LIMITS.npmDocumentBytesMax)
    new MemoryBudget(readers).reserve('carl').grow(GATEWAY_LIMITS.npmDocumentBytesMax)
    new MemoryBudget(anonymous).reserve('::1').grow(BODIES.audit.bytesMax)
  }).not.toThrow()
})
