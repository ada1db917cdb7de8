import { SeededRandom } from '../../sim/seeded-random.js'

/** How content can grow. With `references`, many parts name or inherit one part, and both grow. */
export type Axis = 'depth' | 'width' | 'length' | 'repetition' | 'references'

/** Generators of valid content, each named for its axis and for the part that grows. */
export type Generators<Content> = Readonly<Record<`${Axis}: ${string}`, (fill: Filler) => Content>>

/** Puts the result of each generator into other content. @param place names that, such as `go.mod` */
export function within<Part, Whole>(
  place: string,
  generators: Generators<Part>,
  wrap: (part: Part) => Whole,
): Generators<Whole> {
  const wrapped = Object.entries(generators).map(([name, generate]) => [
    `${name} in ${place}`,
    (fill: Filler) => wrap(generate(fill)),
  ])
  return Object.fromEntries(wrapped)
}

/** Makes the part of some content that grows. Each method returns about `sizeBytes`. One seed gives the same shape at every size. */
export class Filler {
  constructor(
    private readonly seed: number,
    readonly sizeBytes: number,
  ) {}

  /** For content in which two parts grow at once. */
  get half(): Filler {
    return new Filler(this.seed, this.sizeBytes / 2)
  }

  repeat(text: string): string {
    return text.repeat(Math.ceil(this.sizeBytes / Buffer.byteLength(text)))
  }

  /** Repeats a few of the tokens, which the seed chooses. */
  pattern(tokens: readonly string[]): string {
    const random = new SeededRandom(this.seed)
    const chosen = Array.from({ length: 2 + random.below(4) }, () => random.pick(tokens))
    return this.repeat(chosen.join(''))
  }

  nest(open: string, inner: string, close: string): string {
    const depth = Math.ceil(this.sizeBytes / (open.length + close.length))
    return open.repeat(depth) + inner + close.repeat(depth)
  }

  /**
   * @param itemOf gets a name and a number. Both are unique, and come in no order
   * @param overheadBytes what an item takes beside its text or its JSON, such as its headers in an archive
   */
  list<Item>(itemOf: (name: string, number: number) => Item, overheadBytes = 0): Item[] {
    const items: Item[] = []
    let number = new SeededRandom(this.seed).below(NUMBERS)
    for (let bytes = 0; bytes < this.sizeBytes; ) {
      number = (number + STEP) % NUMBERS
      const item = itemOf(`x${number.toString(36)}`, number)
      items.push(item)
      bytes += overheadBytes + Buffer.byteLength(typeof item === 'string' ? item : JSON.stringify(item))
    }
    return items
  }

  join(textOf: (name: string, number: number) => string): string {
    return this.list(textOf).join('')
  }

  /** Returns an object with many keys, and the same value for each. */
  table<Value>(value: Value): Record<string, Value> {
    return Object.fromEntries(this.list((name) => [name, value]))
  }
}

/** A prime, so steps of any length reach every number below it. */
const NUMBERS = 999_983
const STEP = 618_023
