/** What the registry reads in a `go.mod`. It skips all other directives, as Go does in dependencies. */
export interface GoMod {
  readonly module: string | undefined
  /** The version of the language, such as `1.24.0`. */
  readonly go: string | undefined
  readonly requirements: readonly Requirement[]
  readonly retractions: readonly Retraction[]
}

/** The versions from `low` to `high`, with both. */
export interface Retraction {
  readonly low: string
  readonly high: string
}

export interface Requirement {
  readonly path: string
  readonly version: string
  readonly isIndirect: boolean
}

/** A comment, a quoted text, a bracket, or a word. */
const TOKEN = /\/\/.*|"(?:\\.|[^"\\])*"|`[^`]*`|[()]|(?:(?!\/\/)[^\s()])+/g
/** Longer lines are no directives that are read here. */
const LINE_LENGTH_MAX = 2_048

/** How much of a `go.mod` is read. Go allows 16 MiB, which fit into a zip of 16 KiB. The rest is served, but not described. */
export const GO_MOD_LIMITS = { linesMax: 20_000, lengthMax: 1024 * 1024 } as const

/** Decodes no more than {@link readGoMod} looks at. A character has at most three bytes for each of its units. */
export function decodeGoMod(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString(
    'utf8',
    0,
    3 * (GO_MOD_LIMITS.lengthMax + 1),
  )
}

export function readGoMod(text: string): GoMod {
  const first = new Map<string, string | undefined>()
  const requirements: Requirement[] = []
  const retractions: Retraction[] = []
  let block: string | undefined
  for (const line of firstLines(text)) {
    const tokens: string[] = line.slice(0, LINE_LENGTH_MAX).match(TOKEN) ?? []
    const comment = tokens.at(-1)?.startsWith('//') ? tokens.pop() : undefined
    if (tokens.length === 0) continue
    if (tokens.at(-1) === '(' || tokens.at(-1) === ')') {
      block = tokens.at(-1) === '(' ? tokens[0] : undefined
      continue
    }
    const [directive = '', ...values] = [...(block === undefined ? [] : [block]), ...tokens.map(unquoted)]
    const [value, version] = values
    if (!first.has(directive)) first.set(directive, value)
    if (directive === 'require' && value !== undefined && version !== undefined)
      requirements.push({ path: value, version, isIndirect: /^\/\/\s*indirect\b/.test(comment ?? '') })
    if (directive === 'retract') {
      const [low, high] = values.join(' ').match(/v[\w.+-]+/g) ?? []
      if (low !== undefined) retractions.push({ low, high: high ?? low })
    }
  }
  return { module: first.get('module'), go: first.get('go'), requirements, retractions }
}

function firstLines(text: string): string[] {
  const { linesMax, lengthMax } = GO_MOD_LIMITS
  const end = text.length <= lengthMax ? text.length : text.lastIndexOf('\n', lengthMax) + 1
  return text.slice(0, end).split('\n', linesMax)
}

function unquoted(token: string): string {
  return /^["`]/.test(token) ? token.slice(1, -1) : token
}
