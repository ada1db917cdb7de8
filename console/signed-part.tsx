import type { FastifyReply, FastifyRequest } from 'fastify'
import type { ComponentChildren } from 'preact'
import type { ApiMethod } from '../src/access/method-access.js'
import type { ProvenCalls } from '../src/client/cluster/cluster-administration.js'
import { forwardedProofIn } from '../src/gateway/forwarded-proof.js'
import type { GatewayParts } from '../src/gateway/gateway.js'
import { MarketplaceError } from '../src/model/error.js'
import { Link, Refusal } from './parts.js'
import { CERTIFICATE_HEADER, SIGNED_CALL_HEADER } from './signed-call-headers.js'

/** The answer to a call that the key of the browser signed, or its refusal. Undefined: nothing was signed yet. */
export type Signed<Answer> = Answer | MarketplaceError | undefined

/** Makes a call that the key of the browser signed, for a page that needs more than a session. */
export async function readSigned<Answer>(
  { anonymous }: GatewayParts,
  request: FastifyRequest,
  reply: FastifyReply,
  read: (calls: ProvenCalls) => Promise<Answer>,
): Promise<Signed<Answer>> {
  try {
    const proof = forwardedProofIn(request, anonymous, request.headers[SIGNED_CALL_HEADER]?.toString())
    return proof && (await read(anonymous.client.withProof(proof)))
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    const { certificate } = error.details
    if (certificate !== undefined) reply.header(CERTIFICATE_HEADER, certificate)
    return error
  }
}

/** Shows the answer of `readSigned`. The page comes without it; a script signs the call and gets the page again. It stands in `#live`. */
export function SignedPart<Answer>({
  call,
  arguments: signed,
  found,
  who,
  command,
  children: show,
}: {
  /** A method that only admins may call, or `identify` to prove who reads. */
  readonly call: ApiMethod | 'identify'
  readonly arguments?: object
  readonly found: Signed<Answer>
  /** Who may see it, such as `admins`. */
  readonly who: string
  /** The command that shows the same, without `ggen-market`. */
  readonly command: string
  readonly children: (answer: Answer) => ComponentChildren
}) {
  return (
    <div data-signed-call={call} data-arguments={signed && JSON.stringify(signed)}>
      {found === undefined ? (
        <>
          <p class="soft signs">Asking the registry…</p>
          <p class="soft if-not-signs">
            Only {who} can see this, and only with a key of this browser.{' '}
            <Link to="/account">Your account</Link> shows how to add one. Or run{' '}
            <code>ggen-market {command}</code>.
          </p>
        </>
      ) : found instanceof MarketplaceError ? (
        <Refusal of={found} />
      ) : (
        show(found)
      )}
    </div>
  )
}
