import { formatAccessScope, parseAccessScope } from '../../access/access-scope.js'
import type { AccountIdentity } from '../../access/access-store.js'
import type { Issuer } from '../../access/issuer.js'
import { IDENTITY_USES, type IdentityUse } from '../../access/trusted-identity.js'
import type { Decoder, Encoder } from '../../model/codec.js'

export function encodeIdentities(out: Encoder, identities: readonly AccountIdentity[]): void {
  out.list(identities, ({ use, issuer, claims, scope, index }) => {
    out.byte(IDENTITY_USES.indexOf(use)).text(issuer)
    out.list(Object.entries(claims), ([name, value]) => out.text(name).text(value))
    out.text(formatAccessScope(scope)).uint(index)
  })
}

export function decodeIdentities(input: Decoder): AccountIdentity[] {
  return input.list(() => ({
    use: IDENTITY_USES[input.byte()] as IdentityUse,
    issuer: input.text(),
    claims: Object.fromEntries(input.list(() => [input.text(), input.text()] as const)),
    scope: parseAccessScope(input.text()),
    index: input.uint(),
  }))
}

export function encodeIssuers(out: Encoder, issuers: readonly Issuer[]): void {
  out.list(issuers, ({ issuer, title, audience, clientId, network }) => {
    out.text(issuer).text(title)
    out.optional(audience, (text) => out.text(text)).optional(clientId, (text) => out.text(text))
    out.bool(network === 'private')
  })
}

export function decodeIssuers(input: Decoder): Issuer[] {
  return input.list(() => ({
    issuer: input.text(),
    title: input.text(),
    audience: input.optional(() => input.text()),
    clientId: input.optional(() => input.text()),
    network: input.bool() ? 'private' : undefined,
  }))
}
