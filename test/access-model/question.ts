// A question to the gateway, the answer of the model, and the comparison of the two.
import { ADMIN, ANONYMOUS, applyChange, applyPublish, OUTSIDER } from './changes.js'
import { type Sample, wordOf } from './formats.js'
import {
  hasRole,
  isAdmin,
  isInsideModuleOfOthers,
  isWriteDecided,
  mayEnter,
  mayPublish,
  mayRead,
  validCredential,
  type World,
} from './model.js'
import { WRITES } from './probe.js'
import type { Answer } from './requests.js'
import type { RouteProbe } from './routes.js'

export interface Question {
  readonly do: 'ask'
  readonly caller: string
  readonly probe: RouteProbe
  readonly name: string
  readonly atOldAddress: boolean
}

/** It revokes the key or token that asks. */
const REVOKING_ROUTE = 'DELETE /cargo/api/v1/trusted_publishing/tokens'

/** Whether a question makes sense now. Histories leave out the others. */
export function isAskable(world: World, { caller, probe, name }: Question): boolean {
  if (caller !== ANONYMOUS && !world.credentials.has(caller)) return false
  if (world.removed.has(name)) return false
  // An admin would change the node itself.
  if (probe.need === 'administer' || probe.need === 'backup') return !isAdmin(world, caller)

  if (probe.route === REVOKING_ROUTE && caller === ADMIN) return false
  if (WRITES.includes(probe.kind) && !isWriteDecided(world, caller, name)) return false
  if (probe.kind === 'list' && wordOf(name) === undefined) return false
  return probe.kind === 'publish' || probe.kind === 'enter' || world.packages.has(name)
}

/** Returns `undefined` if the answer depends on more than the model knows. */
export function isAllowed(world: World, { caller, probe, name }: Question): boolean | undefined {
  if (probe.rule.alwaysChallenges && caller === ANONYMOUS) return false
  // `docker login` must fail with a token that gives nothing.
  const isLogin = probe.route === 'GET /v2/' || probe.route === 'GET /v2/token'
  if (isLogin && caller === OUTSIDER && world.mode !== 'open') return false
  if (isLogin && caller !== ANONYMOUS && validCredential(world, caller) === undefined) return false
  if (probe.kind === 'read' || probe.kind === 'list') return mayRead(world, caller, name)
  if (probe.kind === 'publish' && isInsideModuleOfOthers(world, caller, name)) return false
  if (probe.kind !== 'enter') return mayPublish(world, caller, name)
  if (probe.mayRefuseReaders) return mayEnter(world, caller) ? undefined : false
  switch (probe.need) {
    case 'nothing':
      return undefined
    case 'read':
      return mayEnter(world, caller)
    case 'key':
      return mayEnter(world, caller) && validCredential(world, caller) !== undefined
    case 'account':
      return hasRole(world, caller)
    case 'publish':
      return mayEnter(world, caller) ? undefined : false
    case 'backup':
    case 'administer':
      return false
  }
}

export function applyQuestion(world: World, question: Question): void {
  if (!isAllowed(world, question)) return
  if (question.probe.kind === 'publish') applyPublish(world, question.caller, question.name)
  if (question.probe.route === REVOKING_ROUTE)
    applyChange(world, { do: 'revoke', credential: question.caller })
  if (question.probe.kind === 'remove') world.removed.add(question.name)
}

export function wasAllowed({ probe, name }: Question, sample: Sample, { status, text }: Answer): boolean {
  // Such a request may lack arguments. A caller who is told so has been let in.
  if (probe.kind === 'enter') return status !== 401 && status !== 403
  const evidence = probe.kind === 'list' ? wordOf(name) : probe.evidence?.(sample)
  return status < 300 && text.includes(evidence ?? '')
}

/** Returns how the verdict of the registry differs from that of the model, if it does. */
export function disagreementOf(
  world: World,
  question: Question,
  sample: Sample,
  answer: Answer,
): string | undefined {
  const { caller, probe, name } = question
  const { status } = answer
  if (status === 500) return 'the registry fails'

  const expected = isAllowed(world, question)
  if (expected === undefined) return undefined
  if (/there is no [A-Z]+ here/.test(answer.body)) return 'the request of the test misses its route'
  if (wasAllowed(question, sample, answer))
    return expected ? undefined : 'the registry allows what the model refuses'
  if (expected) return 'the registry refuses what the model allows'
  if (status === 409 && isInsideModuleOfOthers(world, caller, name)) return undefined
  if (![200, 401, 403, 404].includes(status)) return 'the refusal is not about access'
  const mustLookAbsent = probe.kind === 'read' && mayEnter(world, caller) && !mayRead(world, caller, name)
  return mustLookAbsent && status === 403 ? 'a hidden package does not look absent' : undefined
}

/**
 * Returns a package that the caller may not read, and of which an answer tells more than its request did.
 * @param toldScopes whose names this answer may have
 */
export function leakOf(
  world: World,
  caller: string,
  samples: Iterable<Sample>,
  { sent, toldScopes = [] }: { readonly sent: string; readonly toldScopes?: readonly string[] | undefined },
  { text }: Answer,
): string | undefined {
  for (const sample of samples) {
    const { name } = sample
    if (!world.packages.has(name) || mayRead(world, caller, name)) continue
    const isOwnScope = world.credentials.get(caller)?.limits?.some(({ scope }) => scope === name)
    const secrets = [
      isOwnScope || toldScopes.includes(name) ? undefined : wordOf(name),
      sample.text,
      sample.sha256,
    ]
    if (secrets.some((secret) => secret !== undefined && text.includes(secret) && !sent.includes(secret)))
      return name
  }
  return undefined
}
