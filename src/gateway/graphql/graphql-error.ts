import type { FastifyRequest } from 'fastify'
import { GraphQLError } from 'graphql'
import { MarketplaceError } from '../../model/error.js'
import type { Logger } from '../../runtime/logger.js'
import { refusalOf } from '../refusal.js'
import { inHttpTerms } from '../rest/request-terms.js'

/** Returns an error with the facts of a problem of REST in its `extensions`. @param at where in the query it arose */
export function graphqlError(error: MarketplaceError, at?: GraphQLError): GraphQLError {
  const { message, reason, help, field, details } = inHttpTerms(error)
  const facts = Object.keys(details).length === 0 ? undefined : details
  const { nodes, source, positions, path } = at ?? {}
  return new GraphQLError(message, {
    nodes,
    source,
    positions,
    path,
    extensions: { reason, help, field, facts },
  })
}

/** Returns what to tell a client about an error of any kind. */
export function formatErrorJson(
  error: Readonly<GraphQLError | Error>,
  request: FastifyRequest,
  logger: Logger,
): GraphQLError {
  if (!(error instanceof GraphQLError)) return graphqlError(mistake(error.message, HOW_TO_ASK))
  const { originalError } = error
  // A variable of the wrong type has the error of that type as its cause.
  if (originalError === undefined || originalError instanceof GraphQLError)
    return graphqlError(mistake(error.message, HOW_TO_LEARN), error)
  return graphqlError(refusalOf(originalError, request, logger), error)
}

const HOW_TO_ASK = 'send {"query": "{ stats { packages } }"} with POST, or the query in ?query= with GET'
const HOW_TO_LEARN =
  'compare the query with the schema: { __schema { queryType { fields { name description } } } }'

function mistake(message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field: 'query', message, help })
}
