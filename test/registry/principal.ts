import type { Principal } from '../../src/registry/context.js'

/** Returns a caller of which only the account and the address are known. By default, all come through one gateway. */
export function principalOf(account: string, address = '10.0.0.1:50100'): Principal {
  return { address, holder: { account: { name: account } } } as Principal
}
