// The policies of an address are stored as names with lists of texts, so a further policy needs no other layout.

import { tooMany } from '../../access/change-refusal.js'
import { LIMITS } from '../../model/limit.js'
import type { OldAddressPolicies } from '../../model/old-address.js'
import { KeyBuilder } from '../key-builder.js'
import { TABLE } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { UPSTREAM } from './key-kinds.js'

type Row = readonly [name: string, values: readonly string[]]

const policiesKey = (path: string) =>
  new KeyBuilder().of(TABLE.upstream).byte(UPSTREAM.oldAddressPolicies).text(path).finish()

/** Returns an empty object for an address without policies. */
export function readOldAddressPolicies(reader: StateReader, path: string): OldAddressPolicies {
  const rows = readBody(reader, policiesKey(path), (input) =>
    input.list((): Row => [input.text(), input.list(() => input.text())]),
  )
  if (rows === undefined) return {}
  const values = new Map(rows)
  return { readers: values.get('readers')?.[0], scopes: values.get('scopes') } as OldAddressPolicies
}

/** @returns whether something changed. @throws LIMIT_EXCEEDED */
export function changeOldAddressPolicies(
  writer: StateWriter,
  path: string,
  change: OldAddressPolicies,
): boolean {
  const { readers, scopes: added = [] } = change
  if (readers === undefined) return false
  const before = readOldAddressPolicies(writer, path)
  const scopes = readers === 'all' ? [] : [...new Set([...(before.scopes ?? []), ...added])].sort()
  if (readers === before.readers && scopes.length === before.scopes?.length) return false
  if (scopes.length > LIMITS.restrictedScopesMax) throw tooMany(path, 'scopes', LIMITS.restrictedScopesMax)
  const rows: Row[] = [
    ['readers', [readers]],
    ['scopes', scopes],
  ]
  const out = bodyEncoder()
  out.list(rows, ([name, values]) => out.text(name).list(values, (value) => out.text(value)))
  writer.put(policiesKey(path), out.view())
  return true
}

/** Writes nothing for an address without policies: the chain hash covers deletions, and older releases make none. */
export function removeOldAddressPolicies(writer: StateWriter, path: string): void {
  if (readOldAddressPolicies(writer, path).readers !== undefined) writer.delete(policiesKey(path))
}
