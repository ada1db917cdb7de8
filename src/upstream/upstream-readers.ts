import type { PackageManager } from '../model/format.js'
import { defineReaders } from '../runtime/content/content-reader.js'
import type { CachedContents, DocumentFunctions } from './upstream-adapter.js'
import { UPSTREAM_ADAPTERS } from './upstream-adapters.js'

type Functions = Required<DocumentFunctions & Pick<CachedContents, 'inspect' | 'copyOut'>>

const functions = Object.entries(UPSTREAM_ADAPTERS).flatMap(([protocol, adapter]) => {
  const { inspect, copyOut } = adapter.contents ?? {}
  const all = Object.entries({ ...adapter.functions, inspect, copyOut })
  return all.flatMap(([name, read]) => (read === undefined ? [] : [[`${protocol}.${name}`, read]]))
})

/** The readers of what upstreams send, by format and function: `npm.read`. A format has only those that its adapter has. */
export const UPSTREAM_READERS = defineReaders<{
  readonly [Name in keyof Functions as `${PackageManager}.${Name}`]: Functions[Name]
}>(Object.fromEntries(functions))
