import { formatOf } from './formats.js'
import { callerKindOf } from './history.js'
import { hidingLinkOf, prefixesOf, type World } from './model.js'
import type { Question } from './question.js'
import { ADVICE_ROUTES, PROBES, type RouteProbe } from './routes.js'

/** Counts what the histories have tried. */
export class Coverage {
  readonly #counts = new Map<string, number>()
  readonly #verdicts = new Set<string>()

  count(what: string): void {
    this.#counts.set(what, (this.#counts.get(what) ?? 0) + 1)
  }

  countAnswer(world: World, { caller, probe, name }: Question, wasAllowed: boolean): void {
    const verdict = wasAllowed ? 'allowed' : 'refused'
    this.#verdicts.add(`${probe.route} was never ${verdict}`).add(`${probe.route} was never asked`)
    this.count(`${verdict}: ${probe.kind}`)
    this.count(`caller: ${callerKindOf(world, caller)}`)
    this.count(`mode: ${world.mode}`)
    if (probe.kind === 'enter') return
    this.count(`format: ${formatOf(name)}`)
    const links = prefixesOf(name).flatMap((prefix) => world.links.get(prefix) ?? [])
    const { limits = [], madeAtStep = 0 } = world.credentials.get(caller) ?? {}
    const [link] = links
    if (links.length > 1) this.count('state: nested links')
    if (hidingLinkOf(world, name) !== undefined) this.count('state: restricted through a link')
    if (limits.length > 1) this.count('state: token with several scopes')
    if (
      link !== undefined &&
      madeAtStep < link.tokensFromStep &&
      limits.some(({ scope }) => scope === link.namespace)
    )
      this.count('state: token from before its link')
  }

  /** Returns a sentence for each verdict that a route can give, and has not given. */
  gaps(): string[] {
    const wanted = PROBES.flatMap((probe) =>
      verdictsOf(probe).map((verdict) => `${probe.route} was never ${verdict}`),
    )
    return [...new Set(wanted)].filter((gap) => !this.#verdicts.has(gap))
  }

  format(): string {
    const lines = new Map<string, string[]>()
    for (const [what, count] of [...this.#counts].sort()) {
      const [group = '', value] = what.split(': ')
      lines.set(group, [...(lines.get(group) ?? []), `${value} ${count}`])
    }
    const routes = new Set(PROBES.map(({ route }) => route))
    lines.set('routes', [`${routes.size}`, `verdicts not seen ${this.gaps().length}`])
    return [...lines].map(([group, counts]) => `${group}: ${counts.join(', ')}`).join('\n')
  }
}

function verdictsOf({ need, route }: RouteProbe): string[] {
  if (need === 'nothing') return ['asked']
  return need === 'administer' || need === 'backup' || ADVICE_ROUTES.test(route)
    ? ['refused']
    : ['allowed', 'refused']
}
