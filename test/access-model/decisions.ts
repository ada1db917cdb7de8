// Compares the model with the decisions of a node, without a gateway. That is cheap enough for every caller and name after every change.
import type { AccessContext } from '../../src/access/access-store.js'
import { canRead, holderOf, isPublisher, type KeyHolder, publishes } from '../../src/access/authority.js'
import { visibilityOf } from '../../src/access/people/visibility.js'
import { CLUSTER_VERSION } from '../../src/model/command.js'
import { hasReason } from '../../src/model/error.js'
import type { PackageRef } from '../../src/model/package-id.js'
import { SeededRandom } from '../sim/seeded-random.js'
import { changes, signerOf } from '../state/access.js'
import { PeopleReplica } from '../state/people.js'
import { ANONYMOUS, applyChange, type Change, isPossible, newWorld } from './changes.js'
import { type Failure, shrink } from './failure.js'
import { mayPublish, mayRead, type World } from './model.js'
import { RandomChanges } from './random-changes.js'
import { accessChangeOf, FIRST_CHANGES, HOUR_MS, makerOf, scopeOf } from './signed-changes.js'

const CHANGES_PER_HISTORY = 40

/** Plays the changes of a seed. If a decision differs from the model, it returns the shrunk history. */
export async function findWrongDecision(seed: number): Promise<Failure | undefined> {
  const world = newWorld()
  const random = new RandomChanges(new SeededRandom(seed), world)
  const opening = random.opening()
  const history: Change[] = []
  while (history.length < CHANGES_PER_HISTORY) {
    const change = opening.shift() ?? random.next()
    if (!isPossible(world, change)) continue
    applyChange(world, change)
    history.push(change)
  }
  const failure = await play(history, random.names)
  return failure && shrink(failure, (steps) => play(steps as readonly Change[], random.names))
}

async function play(history: readonly Change[], names: readonly string[]): Promise<Failure | undefined> {
  const world = newWorld()
  const node = await PeopleReplica.open(CLUSTER_VERSION)
  for (const change of [changes.mode('open'), ...FIRST_CHANGES]) await node.change(change)
  for (const [at, change] of history.entries()) {
    if (!isPossible(world, change)) continue
    applyChange(world, change)
    const problem = (await refusalOf(node, change)) ?? disagreementOf(world, node.facts, names)
    if (problem !== undefined)
      return {
        steps: history.slice(0, at + 1),
        error: new Error(problem, { cause: 'No gateway took part.' }),
      }
  }
  return undefined
}

async function refusalOf(node: PeopleReplica, change: Change): Promise<string | undefined> {
  if (change.do === 'wait an hour') {
    node.nowMs += HOUR_MS
    return undefined
  }
  const outcome = await node.change(
    accessChangeOf(change, node.nowMs, node.replica.view().appliedIndex),
    makerOf(change),
  )
  return outcome === 'changed' || outcome === 'same' ? undefined : outcome
}

function disagreementOf(world: World, context: AccessContext, names: readonly string[]): string | undefined {
  for (const caller of [ANONYMOUS, ...world.credentials.keys()]) {
    const holder = validHolderOf(context, caller)
    const visibility = visibilityOf(context, holder)
    const enters = world.mode !== 'private' || (holder !== undefined && canRead(context, holder))
    const uploads = holder !== undefined && (world.mode === 'open' || isPublisher(context, holder))
    for (const name of names) {
      const ref = scopeOf(name) as PackageRef
      const reads = enters && visibility.sees(ref)
      if (reads !== mayRead(world, caller, name)) return `${caller} ${reads ? 'can' : 'cannot'} read ${name}`
      const writes = uploads && publishes(context, holder, ref, undefined)
      if (writes !== mayPublish(world, caller, name))
        return `${caller} ${writes ? 'can' : 'cannot'} publish ${name}`
    }
  }
  return undefined
}

function validHolderOf(context: AccessContext, caller: string): KeyHolder | undefined {
  try {
    return caller === ANONYMOUS ? undefined : holderOf(context, signerOf(caller).keyId)
  } catch (error) {
    if (hasReason(error, 'KEY_REVOKED')) return undefined
    throw error
  }
}
