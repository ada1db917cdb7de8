// The part of OData's `$filter` that NuGet's clients send: https://www.odata.org/documentation/odata-version-2-0/uri-conventions/, §4.5.
import { badRequest } from '../../../gateway/gateway-error.js'
import { assertNever } from '../../../model/assert.js'
import { quoted } from '../../../model/quoted.js'
import { NUGET_VERSIONS, normalVersion } from '../model/nuget-versions.js'

/** Of a filter. It bounds the depth of its parentheses, and the work for each version. */
export const FILTER_TOKENS_MAX = 500

const TOKEN = /'(?:[^']|'')*'|[\w.]+|\S/g
const LITERALS: ReadonlyMap<string, ODataValue> = new Map([
  ['true', true],
  ['false', false],
  ['null', null],
])
const COMPARISONS = ['eq', 'ne', 'gt', 'ge', 'lt', 'le'] as const
const FUNCTIONS = ['substringof', 'startswith', 'endswith', 'tolower', 'toupper', 'trim'] as const

export type ODataValue = string | number | boolean | null
export type ODataProperties = Readonly<Record<string, ODataValue>>

type Operator = 'and' | 'or' | 'not' | (typeof COMPARISONS)[number] | (typeof FUNCTIONS)[number]

export type Expression =
  | { readonly value: ODataValue }
  | { readonly property: string }
  | { readonly operator: Operator; readonly operands: readonly Expression[] }

/** Returns conditions that must all hold. @throws INVALID_ARGUMENT */
export function parseFilter(text: string): Expression[] {
  const refuse = (why: string) =>
    badRequest(
      `the filter ${quoted(text)} ${why}`,
      `use comparisons, and, or, not, ${FUNCTIONS.join(', ')}`,
      '$filter',
    )
  const tokens: string[] = text.match(TOKEN) ?? []
  if (tokens.length === 0) return []
  if (tokens.length > FILTER_TOKENS_MAX) throw refuse(`has more than ${FILTER_TOKENS_MAX} parts`)
  const unexpected = (token: string | undefined) =>
    refuse(token === undefined ? 'ends too early' : `cannot have ${quoted(token)} there`)
  const take = <Token extends string>(...wanted: readonly Token[]): Token | undefined =>
    wanted.includes(tokens[0] as Token) ? (tokens.shift() as Token) : undefined
  const close = <T>(inner: T): T => {
    if (take(')') === undefined) throw unexpected(tokens[0])
    return inner
  }
  const listOf = (separator: string, next: () => Expression): Expression[] => {
    const list = [next()]
    while (take(separator)) list.push(next())
    return list
  }
  const joined = (operator: 'and' | 'or', next: () => Expression): Expression => {
    const operands = listOf(operator, next)
    return operands.length === 1 ? (operands[0] as Expression) : { operator, operands }
  }
  const disjunction = (): Expression => joined('or', () => joined('and', comparison))
  const comparison = (): Expression => {
    const left = operand()
    const operator = take(...COMPARISONS)
    return operator === undefined ? left : { operator, operands: [left, operand()] }
  }
  const operand = (): Expression => {
    if (take('not')) return { operator: 'not', operands: [operand()] }
    if (take('(')) return close(disjunction())
    const operator = take(...FUNCTIONS)
    if (operator !== undefined && take('(')) return close({ operator, operands: listOf(',', disjunction) })
    const token = operator ?? tokens.shift()
    if (token === undefined) throw unexpected(token)
    if (LITERALS.has(token)) return { value: LITERALS.get(token) ?? null }
    if (/^'.*'$/s.test(token)) return { value: unquoted(token) }
    if (/^\d+$/.test(token)) return { value: Number(token) }
    if (/^[A-Z]\w*$/.test(token)) return { property: token }
    throw unexpected(token)
  }
  const filter = disjunction()
  if (tokens.length > 0) throw unexpected(tokens[0])
  return conditionsOf(filter)
}

/** Reads a text in single quotes. Some clients leave them out. */
export function unquoted(text: string): string {
  return /^'.*'$/s.test(text) ? text.slice(1, -1).replaceAll("''", "'") : text
}

function conditionsOf(filter: Expression): Expression[] {
  return 'operator' in filter && filter.operator === 'and' ? filter.operands.flatMap(conditionsOf) : [filter]
}

export function propertiesIn(expression: Expression): string[] {
  if ('operator' in expression) return expression.operands.flatMap(propertiesIn)
  return 'property' in expression ? [expression.property] : []
}

/** Returns the id that a condition such as `tolower(Id) eq 'web'` demands. */
export function exactIdIn(conditions: readonly Expression[]): string | undefined {
  for (const each of conditions) {
    if (!('operator' in each) || each.operator !== 'eq') continue
    const [left, right] = each.operands as [Expression, Expression]
    const inner = 'operator' in left && left.operator === 'tolower' ? left.operands[0] : left
    const isId = inner !== undefined && 'property' in inner && inner.property === 'Id'
    if (isId && 'value' in right) return String(right.value)
  }
  return undefined
}

export function holds(conditions: readonly Expression[], properties: ODataProperties): boolean {
  return conditions.every((each) => evaluate(each, properties) === true)
}

/** Case does not count in a text, as at nuget.org. A property that versions do not have is null. */
function evaluate(expression: Expression, properties: ODataProperties): ODataValue {
  if ('value' in expression) return expression.value
  if ('property' in expression) return properties[expression.property] ?? null
  const { operator, operands } = expression
  const values = operands.map((each) => evaluate(each, properties))
  const [left = null, right = null] = values
  const order = () => compareValues(left, right, propertiesIn(expression)[0])
  switch (operator) {
    case 'and':
      return values.every((each) => each === true)
    case 'or':
      return values.includes(true)
    case 'not':
      return left !== true
    case 'eq':
      return order() === 0
    case 'ne':
      return order() !== 0
    case 'gt':
      return order() > 0
    case 'ge':
      return order() >= 0
    case 'lt':
      return order() < 0
    case 'le':
      return order() <= 0
    case 'substringof':
      return folded(right).includes(folded(left))
    case 'startswith':
      return folded(left).startsWith(folded(right))
    case 'endswith':
      return folded(left).endsWith(folded(right))
    case 'tolower':
    case 'toupper':
      return left
    case 'trim':
      return folded(left).trim()
    default:
      return assertNever(operator, 'operator')
  }
}

/** Versions have the order of NuGet, and not that of their texts. @param property the one that is compared */
export function compareValues(one: ODataValue, other: ODataValue, property: string | undefined): number {
  if (one === null || other === null) return Number(one !== null) - Number(other !== null)
  if (typeof one === 'number' && typeof other === 'number') return one - other
  const [first, second] = [folded(one), folded(other)]
  if (property === 'Version' || property === 'NormalizedVersion') {
    const [version, otherVersion] = [normalVersion(first), normalVersion(second)]
    if (version !== undefined && otherVersion !== undefined)
      return NUGET_VERSIONS.compare(version, otherVersion)
  }
  return Number(first > second) - Number(first < second)
}

function folded(value: ODataValue): string {
  return String(value ?? '').toLowerCase()
}
