import {
  type DocumentNode,
  GraphQLError,
  type GraphQLSchema,
  getOperationAST,
  Lexer,
  NoFragmentCyclesRule,
  NoUnusedFragmentsRule,
  parse,
  Source,
  TokenKind,
  validate,
} from 'graphql'
import { fieldExtensionsEstimator, getComplexity, simpleEstimator } from 'graphql-query-complexity'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { GRAPHQL_LIMITS } from './query-limits.js'
import { countRepeats, measureQuery } from './query-size.js'

/** What a client sent (GraphQL over HTTP, §Request Parameters). */
export interface GivenQuery {
  readonly query: string
  readonly operationName?: string | null | undefined
  readonly variables?: Readonly<Record<string, unknown>> | null | undefined
}

/** What has to hold before the fields of fragments are counted. */
const FRAGMENT_RULES = [NoFragmentCyclesRule, NoUnusedFragmentsRule]
const ESTIMATORS = [fieldExtensionsEstimator(), simpleEstimator({ defaultComplexity: 0 })]

/** A query that may run, or why it may not. */
export type CheckedQuery =
  | { readonly document: DocumentNode }
  | {
      readonly refused: readonly GraphQLError[]
      /** Whether it wanted to change something. */
      readonly isChange: boolean
    }

/**
 * Decides whether a query may run. Checks are in the order of what they cost, so a huge query is refused by
 * a cheap one.
 */
export function checkQuery(schema: GraphQLSchema, given: GivenQuery): CheckedQuery {
  try {
    refuseAbove('tokensMax', countTokens(given.query), 'has', 'tokens')
    const document = parse(given.query, { maxTokens: GRAPHQL_LIMITS.tokensMax })
    const { operations, levels, fields, schemaLists } = measureQuery(document)
    refuseAbove('operationsMax', operations, 'has', 'operations')
    refuseAbove('fieldsMax', fields, 'has', 'fields, counting each use of a fragment')
    refuseAbove('levelsMax', levels, 'has', 'levels of fields')
    refuseAbove('schemaListsMax', schemaLists, 'asks the schema for', 'lists inside of each other')
    refuseChange(document, given)
    const wrongFragments = validate(schema, document, FRAGMENT_RULES)
    if (wrongFragments.length > 0) return { refused: wrongFragments, isChange: false }
    refuseAbove('repeatsMax', countRepeats(document), 'has', 'pairs of fields with one name in one place')
    const wrong = validate(schema, document)
    if (wrong.length > 0) return { refused: wrong, isChange: false }
    refuseAbove('costMax', costOf(schema, document, given), 'costs', 'points')
    return { document }
  } catch (error) {
    const isChange = hasReason(error, 'UNSUPPORTED')
    return { refused: [asGraphQLError(error)], isChange }
  }
}

function asGraphQLError(error: unknown): GraphQLError {
  if (error instanceof GraphQLError) return error
  const originalError = error instanceof Error ? error : new Error(String(error))
  return new GraphQLError(originalError.message, { originalError })
}

/** @throws GraphQLError if the text is no GraphQL */
function countTokens(query: string): number {
  const lexer = new Lexer(new Source(query))
  let tokens = 0
  while (lexer.advance().kind !== TokenKind.EOF) tokens++
  return tokens
}

/** Estimates what a query costs the registry. @throws GraphQLError if a variable does not fit */
function costOf(
  schema: GraphQLSchema,
  query: DocumentNode,
  { variables, operationName }: GivenQuery,
): number {
  // Without a name, the only operation runs. If there are several, none does.
  const operation = getOperationAST(query, operationName)
  if (operation == null) return 0
  return getComplexity({
    schema,
    query: {
      ...query,
      definitions: query.definitions.filter((each) => each === operation || !('operation' in each)),
    },
    estimators: ESTIMATORS,
    variables: { ...variables },
    // The number of fields was checked before.
    maxQueryNodes: Number.POSITIVE_INFINITY,
  })
}

/** @throws LIMIT_EXCEEDED, such as `the query has 1200 fields, the limit is 1000` */
function refuseAbove(limit: keyof typeof GRAPHQL_LIMITS, found: number, verb: string, unit: string): void {
  const max = GRAPHQL_LIMITS[limit]
  if (found <= max) return
  throw new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'query',
    message: `the query ${verb} ${found} ${unit}, the limit is ${max}`,
    help: 'ask for less at once: a lower `limit` of the lists, fewer fields, or several requests',
    details: { limit, max: String(max), found: String(found) },
  })
}

/** @throws UNSUPPORTED */
function refuseChange(document: DocumentNode, { operationName }: GivenQuery): void {
  const operation = getOperationAST(document, operationName)?.operation ?? 'query'
  if (operation === 'query') return
  throw new MarketplaceError({
    reason: 'UNSUPPORTED',
    field: 'query',
    message: `there is no ${operation} here: GraphQL only reads`,
    help:
      operation === 'mutation'
        ? 'publish and yank with PUT /api/v1/packages/{namespace}/{name}/{version}; /api/openapi.json describes it'
        : 'call the gRPC method Watch to get changes as they happen',
  })
}
