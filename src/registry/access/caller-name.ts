import type { Principal } from '../context.js'

/**
 * Returns the name under which a caller has its share of a limit: its account, or else its machine. A key has no share of its own, because
 * keys cost nothing. Calls within this process have the empty name.
 */
export function callerName(caller: Principal | undefined): string {
  if (caller === undefined) return ''
  const account = caller.holder?.account
  return account === undefined ? `machine ${machineOf(caller.address)}` : account.name
}

/** Returns the host of `host:port`. */
export function machineOf(address: string): string {
  const end = address.lastIndexOf(':')
  return end === -1 ? address : address.slice(0, end)
}
