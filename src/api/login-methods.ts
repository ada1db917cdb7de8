import { LOGIN_LIMITS } from '../access/login-limits.js'
import { MarketplaceError } from '../model/error.js'
import type { LoginRelay } from '../node/login-relay.js'
import type { TrustServiceHandlers } from '../rpc/gen/ggen/marketplace/v1/TrustService.js'
import { toBuffer } from '../wire/metadata-message.js'
import { type ApiContext, unary } from './call.js'

/** Implements the methods of TrustService with which gateways pass a token from a browser to a package manager. */
export function loginMethods(
  logins: Pick<LoginRelay, 'finish' | 'find'>,
  api: ApiContext,
): Pick<TrustServiceHandlers, 'FinishLogin' | 'FindLogin'> {
  return {
    FinishLogin: unary(api, 'FinishLogin', async ({ id, sealedToken }) => {
      checkLength('id', id.length, LOGIN_LIMITS.idLengthMax)
      checkLength('sealed_token', sealedToken.length, LOGIN_LIMITS.sealedBytesMax)
      return { accepted: await logins.finish(id, sealedToken) }
    }),
    FindLogin: unary(api, 'FindLogin', async ({ id }) => {
      const found = logins.find(id)
      return { finished: found !== undefined, sealedToken: toBuffer(found?.sealedToken ?? new Uint8Array(0)) }
    }),
  }
}

function checkLength(field: string, length: number, lengthMax: number): void {
  if (length > 0 && length <= lengthMax) return
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `${field} has the length ${length}`,
    help: `give it a length from 1 to ${lengthMax}`,
  })
}
