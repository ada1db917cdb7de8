import type { AccessChange } from '../../src/access/access-change.js'
import type { Command } from '../../src/model/command.js'
import type { NodeId } from '../../src/model/node-id.js'
import { access, signerOf } from './access.js'
import { NOON_MS, requestId } from './history.js'

/** Old addresses and their use, from cluster version 5. Golden files hold their bytes. */
export function oldAddressCommands(signedAtMs = NOON_MS): Readonly<Record<string, Command>> {
  let request = 0x7200_0000
  const signed = (change: AccessChange) => access(change, 'anna', { request: ++request, signedAtMs })
  const path = '/repository/tools'
  return {
    'set-old-address': signed({
      action: 'setOldAddress',
      path,
      format: 'file',
      folder: 'tools',
      needsLogin: true,
    }),
    'remove-old-address': signed({ action: 'removeOldAddress', path: '/repository/other' }),
    'use-old-address': {
      type: 'dailyDownloads',
      requestId: requestId(++request),
      nodeId: 'node-8' as NodeId,
      epoch: 1,
      counts: [],
      oldAddressUses: [{ path, keyId: signerOf('anna').keyId }],
    },
  }
}
