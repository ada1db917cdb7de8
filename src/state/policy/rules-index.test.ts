import { beforeEach, expect, it } from 'vitest'
import { access, changes, realKey } from '../../../test/state/access.js'
import { raise, register } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import type { PublishRules } from '../../access/publish-rules.js'
import { toNamespace } from '../../model/package-id.js'

const namespace = toNamespace('acme')
let replica: Replica
beforeEach(async () => {
  replica = await Replica.open()
  await replica.apply(raise(3))
  await replica.apply(access(changes.claim('ada'), 'ada'))
})

const setRules = (rules: Partial<PublishRules>) =>
  replica.apply(access({ action: 'setPolicy', namespace, ...rules }, 'ada'))

function publish(rulesIndex: number | undefined, id = 'acme/web@1.0.0') {
  return replica.apply({ ...register(id, { request: 1, verifiedKeys: [realKey('ada')] }), rulesIndex })
}

it('a version that was evaluated by older rules is refused, and a repeat of the same request is not', async () => {
  expect(await setRules({ licenses: ['MIT'] })).toMatchObject({ changed: true })
  const { rulesIndex } = replica.machine
  expect(rulesIndex).toBe(replica.machine.appliedIndex)
  expect(await publish(undefined)).toMatchObject({ reason: 'RULES_CHANGED' })
  await setRules({ required: ['readme'] })
  expect(await publish(rulesIndex)).toMatchObject({ reason: 'RULES_CHANGED' })
  expect(await publish(replica.machine.rulesIndex)).toMatchObject({ created: true })
  // What is published already needs no evaluation.
  await setRules({ required: [] })
  expect(await publish(undefined)).toMatchObject({ created: true })
})

it('only a change to the rules for publishes makes nodes evaluate again', async () => {
  await setRules({ licenses: ['MIT'], names: [] })
  const { rulesIndex } = replica.machine
  expect(await setRules({ licenses: ['MIT'] })).toMatchObject({ changed: false })
  await replica.apply(access({ action: 'setPolicy', namespace, purgePrereleasesDays: 3 }, 'ada'))
  await replica.apply(access(changes.mode('guarded'), 'ada'))
  expect(replica.machine.rulesIndex).toBe(rulesIndex)
  await using view = replica.view()
  expect(view.policies.rulesIndex).toBe(rulesIndex)
  expect(view.policies.in(namespace)).toMatchObject({ purge: { days: 3 }, publish: { licenses: ['MIT'] } })
})

it('owners set the rules of their namespace, and only admins those of the registry', async () => {
  await replica.apply(access(changes.add('anna'), 'ada'))
  await replica.apply(access(changes.grant('anna', 'owner', 'acme/'), 'ada'))
  const rules = { action: 'setPolicy', licenses: ['MIT'] } as const
  expect(await replica.apply(access({ ...rules, namespace }, 'anna'))).toMatchObject({ changed: true })
  for (const scope of ['*', undefined] as const)
    expect(await replica.apply(access({ ...rules, namespace: scope }, 'anna'))).toMatchObject({
      reason: 'NOT_ALLOWED',
      message: 'this change needs the role admin',
    })
})

it.each([
  [{ minDependencyAgeDays: 3_651 }, 'arguments.minDependencyAgeDays is more than 3650'],
  [{ licenses: ['x'.repeat(1_025)] }, 'arguments.licenses does not have 1 to 1024 characters'],
  [{ licenses: ['MIT', ''] }, 'arguments.licenses has an empty entry'],
  [{ names: ['@acme/web' as never] }, '"@acme/web" has a namespace, and a rule about names has none'],
  [{ required: ['stars' as never] }, 'arguments.required has an entry that is not one of authors'],
  [{}, 'arguments.signersMin or another rule must be given'],
])('the rules %j are refused', async (rules, message) => {
  expect(await setRules(rules)).toMatchObject({ message: expect.stringContaining(message) })
})

it('old pre-releases are purged by namespace, not everywhere at once', async () => {
  const everywhere = { action: 'setPolicy', namespace: '*', purgePrereleasesDays: 3 } as const
  expect(await replica.apply(access(everywhere, 'ada'))).toMatchObject({ reason: 'INVALID_ARGUMENT' })
})
