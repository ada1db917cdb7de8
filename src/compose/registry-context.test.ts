import { setImmediate } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import { principalOf } from '../../test/registry/principal.js'
import { metadataOf, signedVersion } from '../../test/registry/signed-package.js'
import { openTestRegistry } from '../../test/registry/test-registry.js'
import { LIMITS } from '../model/limit.js'
import { parsePackageRef } from '../model/package-id.js'
import { InProcessRegistry } from '../registry/in-process/in-process-registry.js'
import { resolveDependencies } from '../registry/package/resolve-dependencies.js'
import { autocorrect, facets, suggest } from '../registry/search/discovery.js'
import { search } from '../registry/search/search.js'
import { NATIVE_SEARCH_DEFAULTS } from '../search/native-index.js'

test('registries with the same context share its limit of concurrent resolutions', async () => {
  await using made = await openTestRegistry()
  const { context } = made
  const [one, other] = [new InProcessRegistry(context), new InProcessRegistry(context)]
  await one.register(signedVersion(metadataOf('acme/web@1.0.0')))
  const release: (() => void)[] = []
  const held = Array.from({ length: LIMITS.resolutionsMax + LIMITS.resolutionsWaitingMax }, () =>
    context.resolutions.run(() => new Promise<void>((resolve) => release.push(resolve))),
  )
  const request = { roots: [{ ref: parsePackageRef('acme/web'), requirement: '' }] }
  for (const registry of [one, other])
    await expect(registry.resolveDependencies(request)).rejects.toMatchObject({ reason: 'OVERLOADED' })
  while (release.length > 0) {
    for (const end of release.splice(0)) end()
    await setImmediate()
  }
  await Promise.all(held)
  expect((await other.resolveDependencies(request)).packages).toHaveLength(1)
})

/** Returns work that lasts until `fail` is called. */
function stalled() {
  let fail = () => {}
  const work = new Promise<never>((_, reject) => {
    fail = () => reject(new Error('the test is over'))
  })
  return { work, fail }
}

test('an account that fills the queue of resolutions does not delay another', async () => {
  await using made = await openTestRegistry()
  const { context } = made
  await new InProcessRegistry(context).register(signedVersion(metadataOf('acme/web@1.0.0')))
  const request = { roots: [{ ref: parsePackageRef('acme/web'), requirement: '' }] }
  const resolveAs = (account: string) =>
    resolveDependencies(context, request, {}, { caller: principalOf(account) })
  const { work, fail } = stalled()
  const view = vi.spyOn(context.state, 'view').mockReturnValue(work)
  const length = LIMITS.resolutionsMax + LIMITS.resolutionsWaitingMax
  const busy = Promise.allSettled(Array.from({ length }, () => resolveAs('ci')))
  await expect(resolveAs('ci')).rejects.toMatchObject({ reason: 'OVERLOADED' })
  view.mockRestore()
  expect((await resolveAs('ada')).packages).toHaveLength(1)
  fail()
  await busy
})

test.each([
  ['search', search],
  ['suggest', suggest],
  ['correct', autocorrect],
  ['facets', facets],
] as const)('one account cannot fill the queue of the search index with %s', async (method, query) => {
  await using made = await openTestRegistry()
  const { context } = made
  const demand = { text: 'web', limit: 1, facets: [], page: { size: 1, token: '' } }
  const queryAs = (account: string) => query(context, demand, { caller: principalOf(account) })
  const { work, fail } = stalled()
  const index = vi.spyOn(context.search, method).mockReturnValue(work)
  const { searchQueueMax } = NATIVE_SEARCH_DEFAULTS
  const busy = Promise.allSettled(Array.from({ length: 2 * searchQueueMax }, () => queryAs('ci')))
  await setImmediate()
  expect(index.mock.calls.length).toBeLessThan(searchQueueMax)
  await expect(queryAs('ci')).rejects.toMatchObject({ reason: 'OVERLOADED' })
  index.mockRestore()
  expect(await queryAs('ada')).toHaveProperty('index')
  fail()
  await busy
})
