import type { AccessChange } from '../../src/access/access-change.js'
import type { Command } from '../../src/model/command.js'
import type { NodeId } from '../../src/model/node-id.js'
import { toNamespace } from '../../src/model/package-id.js'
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

/** The readers of old addresses, from cluster version 6. Golden files hold their bytes. */
export function oldPolicyCommands(signedAtMs = NOON_MS): Readonly<Record<string, Command>> {
  let request = 0x7210_0000
  const signed = (change: AccessChange) => access(change, 'anna', { request: ++request, signedAtMs })
  const address = { action: 'setOldAddress', format: 'npm', folder: '', needsLogin: true } as const
  return {
    'set-limited-address': signed({
      ...address,
      path: '/repository/secret',
      readers: 'limited',
      scopes: [toNamespace('payroll')],
    }),
    'set-open-address': signed({ ...address, path: '/repository/open', readers: 'all' }),
    'set-address-without-policies': signed({ ...address, path: '/repository/plain' }),
    'remove-address-without-policies': signed({ action: 'removeOldAddress', path: '/repository/plain' }),
  }
}
