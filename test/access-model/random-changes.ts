// Draws the changes of one history. They are about few names in prefixes within each other, so that the rules meet often.
import type { SeededRandom } from '../sim/seeded-random.js'
import { ADMIN, type Change, isPossible, OUTSIDER, SERVICE, TEAM } from './changes.js'
import { FORMAT_IDS, FORMATS, type FormatId, WORDS } from './formats.js'
import type { ScopedRole, World } from './model.js'

const PEOPLE = ['bob', 'eve']
/** A value that a list repeats is drawn more often. */
const NAMESPACES = ['@acme', '@acme', '@acme', '@labs']
const OUTER = ['acme']
const INNER = ['acme', 'labs']
const FURTHER_PARTS = ['c', 'd', 'e', 'f', 'g', 'h']

export class RandomChanges {
  readonly names: readonly string[]
  readonly #prefixes: readonly string[]
  readonly #wholeFormat: string
  #tokens = 0

  constructor(
    private readonly random: SeededRandom,
    private readonly world: World,
  ) {
    const linked = random.pick(FORMAT_IDS.filter((id) => FORMATS[id].prefix !== undefined))
    const namespaced = random.pick(FORMAT_IDS.filter((id) => FORMATS[id].prefix === undefined))
    const deep = [...INNER, ...FURTHER_PARTS.slice(0, random.pick([1, 2, 6]))]
    const words = [...WORDS]
    const nameOf = (id: FormatId, parts: readonly string[], last = words.shift() ?? '') =>
      `${id}:${FORMATS[id].name(parts, last)}`
    this.names = [
      nameOf(linked, OUTER),
      nameOf(linked, deep),
      nameOf(namespaced, OUTER),
      nameOf(linked, INNER),
      // One name is a prefix without its star. The other begins with the letters of a prefix, but not with its parts.
      random.pick([nameOf(linked, OUTER, 'labs'), nameOf(linked, ['acme', 'labsx'])]),
      nameOf(
        random.pick(FORMAT_IDS.filter((id) => id !== linked).concat(namespaced, namespaced, namespaced)),
        random.pick([OUTER, INNER, deep]),
      ),
    ]
    this.#prefixes = [OUTER, OUTER, INNER, deep].map(
      (parts) => `${linked}:${FORMATS[linked].prefix?.(parts)}`,
    )
    this.#wholeFormat = `${linked}:*`
  }

  /** Returns the changes before the first publish. */
  opening(): Change[] {
    const optional = [
      this.#token(),
      this.#link(),
      this.#restriction(),
      { do: 'join team', account: 'bob' } as const,
    ]
    return [
      ...PEOPLE.map((account): Change => ({ do: 'add account', account })),
      this.#grant('bob'),
      this.#grant(this.random.pick(['eve', TEAM])),
      ...optional.filter(() => this.random.chance(600)),
      ...(this.random.chance(400) ? this.#nestedLinks() : []),
      this.#mode(),
    ]
  }

  /** Links prefixes within each other, with tokens from between the links, and hides some of them. */
  #nestedLinks(): Change[] {
    const { random } = this
    const links = [...new Set(this.#prefixes)].flatMap((prefix): Change[] => {
      const namespace = random.pick(NAMESPACES)
      const next: Change = random.chance(300) ? { do: 'unlink', namespace, prefix } : this.#token()
      return [{ do: 'link', namespace, prefix }, next]
    })
    return [...links, this.#restriction(), this.#restriction()]
  }

  next(): Change {
    for (;;) {
      const change = this.#draw()
      if (change !== undefined && isPossible(this.world, change)) return change
    }
  }

  #draw(): Change | undefined {
    const { random, world } = this
    const account = random.pick(PEOPLE)
    const prefix = random.pick(this.#prefixes)
    const namespace = world.links.get(prefix)?.namespace ?? ''
    const grant = random.pick(world.grants.filter(({ holder }) => holder !== ADMIN))
    const credential = random.pick(
      [...world.credentials.keys()].filter((each) => each !== ADMIN && each !== OUTSIDER),
    )
    const weighted: readonly (readonly [weight: number, draw: () => Change | undefined])[] = [
      [4, () => this.#mode()],
      [7, () => this.#grant(random.pick([...PEOPLE, TEAM, SERVICE]))],
      [2, () => grant && { do: 'withdraw', holder: grant.holder, scope: grant.scope }],
      [6, () => this.#token()],
      [2, () => ({ do: 'revoke', credential })],
      [6, () => this.#restriction()],
      [3, () => ({ do: 'unrestrict', scope: random.pick([...world.restricted]) })],
      [8, () => this.#link()],
      [4, () => ({ do: 'unlink', namespace, prefix })],
      [4, () => ({ do: 'extend link', namespace, prefix })],
      [2, () => ({ do: 'join team', account })],
      [3, () => ({ do: 'leave team', account })],
      [1, () => ({ do: 'delete account', account })],
      [3, () => ({ do: 'wait an hour' })],
    ]
    return random.pick(weighted.flatMap(([weight, draw]) => Array<typeof draw>(weight).fill(draw)))()
  }

  #mode(): Change {
    return { do: 'set mode', mode: this.random.pick(['open', 'guarded', 'private'] as const) }
  }

  #link(): Change {
    return { do: 'link', namespace: this.random.pick(NAMESPACES), prefix: this.random.pick(this.#prefixes) }
  }

  #restriction(): Change {
    const scopes = this.random.chance(700) ? NAMESPACES : [...this.#prefixes, this.#wholeFormat]
    return { do: 'restrict', scope: this.random.pick(scopes) }
  }

  #scope(): string {
    const { random } = this
    return random.pick(
      random.pick([
        NAMESPACES,
        NAMESPACES,
        NAMESPACES,
        ['*'],
        [...this.#prefixes, this.#wholeFormat],
        this.names,
      ]),
    )
  }

  #grant(holder: string): Change {
    const { random } = this
    const hours = random.pick([1, undefined, undefined])
    if (random.chance(60)) return { do: 'grant', holder, role: 'admin', scope: '*', hours }
    const role = random.pick(['reader', 'publisher', 'publisher', 'owner'] as const)
    return { do: 'grant', holder, role, scope: this.#scope(), hours }
  }

  #token(): Change {
    const { random } = this
    const scopes = new Set(Array.from({ length: random.pick([1, 1, 2, 3]) }, () => this.#scope()))
    const limits = [...scopes].map(
      (scope): ScopedRole => ({ role: random.chance(650) ? 'publisher' : 'reader', scope }),
    )
    const account = random.pick([...PEOPLE, SERVICE, SERVICE, ADMIN])
    return {
      do: 'create token',
      token: `token${++this.#tokens}`,
      account,
      limits,
      hours: random.pick([1, 100]),
    }
  }
}
