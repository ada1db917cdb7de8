import type { AccessChange } from '../../src/access/access-change.js'
import { parseAccessScope } from '../../src/access/access-scope.js'
import { toAccountName } from '../../src/access/account-name.js'
import { parseTokenScopes } from '../../src/client/typed-token-scopes.js'
import type { Command } from '../../src/model/command.js'
import { access, changes, realKey } from './access.js'
import { NOON_MS } from './history.js'
import { DAY_MS, people } from './people.js'

/** A token of a service account, whose key has the same name. Its role is `publisher`, unless a scope names another. */
export function serviceToken(
  name: string,
  scopes: readonly string[],
  untilMs = NOON_MS + DAY_MS,
): AccessChange {
  return {
    action: 'createServiceToken',
    name: toAccountName(name),
    publicKey: realKey(name).publicKey,
    label: name,
    untilMs,
    ...parseTokenScopes('publisher', scopes, (text) => parseAccessScope(text)),
  }
}

export function extendLink(namespace: string, prefix: string, untilIndex = 1_000_000): AccessChange {
  return { action: 'extendLink', scope: { namespace }, prefix, untilIndex } as AccessChange
}

/** Long prefixes, tokens with several scopes and extended links, from cluster version 6. Golden files hold their bytes. */
export function scopeCommands(signedAtMs = NOON_MS): Readonly<Record<string, Command>> {
  let request = 0x7a00_0000
  const signed = (change: AccessChange) => access(change, 'anna', { request: ++request, signedAtMs })
  return {
    'token-with-scopes': signed(serviceToken('builds', ['shop/', 'reader=pay/'], signedAtMs + DAY_MS)),
    'link-short-prefix': signed(people.linkPrefix('shop', 'pypi:shop-*')),
    'link-long-prefix': signed(people.linkPrefix('shop', 'maven:uk.co.acme.shop.*')),
    'extend-link': signed(extendLink('shop', 'pypi:shop-*')),
    'grant-long-prefix': signed(changes.grant('anna', 'owner', 'cargo:a-b-c-d-*')),
  }
}
