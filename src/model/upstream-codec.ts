import type { Decoder, Encoder } from './codec.js'
import type { RequestId, UpstreamCommand } from './command.js'
import type { NodeId } from './node-id.js'
import {
  decodeCachedVersion,
  decodeVersionId,
  encodeCachedVersion,
  encodeVersionId,
} from './upstream-package.js'

/** Writes what follows the request id of the command. */
export function encodeUpstream(out: Encoder, { kept, withdrawn = [], npmKeys = [] }: UpstreamCommand): void {
  out.optional(kept, (version) => {
    encodeCachedVersion(out, version)
    out.list(version.holders, (holder) => out.text(holder)).uint(version.leaseEndMs)
  })
  out.list(withdrawn, (each) => encodeVersionId(out, each).bool(each.withdrawn))
  out.list(npmKeys, (key) => out.text(key))
}

/** @throws DecodeError */
export function decodeUpstream(input: Decoder, requestId: RequestId): UpstreamCommand {
  const kept = input.optional(() => ({
    ...decodeCachedVersion(input),
    holders: input.list(() => input.text() as NodeId),
    leaseEndMs: input.uint(),
  }))
  const withdrawn = input.list(() => ({ ...decodeVersionId(input), withdrawn: input.bool() }))
  const npmKeys = input.list(() => input.text())
  return {
    type: 'upstream',
    requestId,
    ...(kept !== undefined && { kept }),
    ...(withdrawn.length > 0 && { withdrawn }),
    ...(npmKeys.length > 0 && { npmKeys }),
  }
}
