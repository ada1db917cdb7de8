import { isWildcard } from '../model/address.js'

/**
 * Returns the address at which others reach a server that listens on `listen`. For a wildcard it is the same port on the first known host.
 * @param known addresses of this node as others see them, with any port
 * @returns undefined if no host is known
 */
export function reachableAddress(listen: string, known: readonly (string | undefined)[]): string | undefined {
  if (!isWildcard(listen)) return listen
  const other = known.find((address) => address !== undefined && !isWildcard(address))
  return other === undefined ? undefined : `${hostOf(other)}:${portOf(listen)}`
}

function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(':'))
}

export function portOf(address: string): string {
  return address.slice(address.lastIndexOf(':') + 1)
}
