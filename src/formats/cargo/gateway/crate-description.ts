import { checkJson } from '../../../gateway/edge/json-body.js'
import { badRequest } from '../../../gateway/gateway-error.js'
import type { JsonLimits } from '../../../model/json-limits.js'
import { quietly } from '../../../model/quietly.js'

/** What the registry needs of the JSON that `cargo publish` sends before the archive. */
export interface CrateDescription {
  readonly name: string
  readonly version: string
  readonly dependencies: readonly PublishedDependency[]
}

export interface PublishedDependency {
  readonly name: string
  /** Address of the index of its registry. Undefined: the registry that the crate is published to. */
  readonly registry: string | undefined
}

/** @throws INVALID_ARGUMENT, LIMIT_EXCEEDED */
export function readCrateDescription(text: Buffer, limits: JsonLimits): CrateDescription {
  checkJson(text, limits)
  const { name, vers, deps } = parsed(text)
  if (typeof name !== 'string' || typeof vers !== 'string')
    throw invalidBody('the description has no name, or no version')
  const dependencies = (Array.isArray(deps) ? deps : []).map((each) => ({
    name: typeof each?.name === 'string' ? each.name : '',
    registry: typeof each?.registry === 'string' ? each.registry : undefined,
  }))
  return { name, version: vers, dependencies }
}

function parsed(text: Buffer): Readonly<Record<string, unknown>> {
  const value: unknown = quietly(() => JSON.parse(new TextDecoder().decode(text)))
  if (typeof value === 'object' && value !== null) return value as Readonly<Record<string, unknown>>
  throw invalidBody('the description is not a JSON object')
}

export function invalidBody(why: string): Error {
  return badRequest(`the body of the publish cannot be read: ${why}`, 'publish with `cargo publish`')
}
