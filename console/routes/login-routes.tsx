import { isIP } from 'node:net'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { VNode } from 'preact'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { networkOf } from '../../src/gateway/edge/throttle.js'
import { badRequest, notFound } from '../../src/gateway/gateway-error.js'
import { undefinedOn } from '../../src/model/error.js'
import {
  ApproveKeyPage,
  CargoLoginPage,
  NewBrowserPage,
  NpmLoginPage,
  type SignedIn,
} from '../pages/login.js'
import { returnPath } from '../return-path.js'
import type { PageParts } from './page-parts.js'

interface Asked {
  readonly Params: { readonly pageId: string }
  readonly Querystring: Readonly<Record<string, string | undefined>>
}

/** The pages on which a browser that is signed in lets a terminal, npm, cargo or another browser log in. */
export function loginRoutes(app: FastifyInstance, { gateway, path, show }: PageParts): void {
  /** Everybody else goes to the sign-in page, and comes back. */
  const showSignedIn = async (
    request: FastifyRequest,
    reply: FastifyReply,
    read: (me: SignedIn, caller: GatewayCaller) => VNode | Promise<VNode>,
  ) => {
    const whoAmI = async () => gateway.callerOf(request).client.access.whoAmI()
    const me = await whoAmI().catch(undefinedOn('KEY_REVOKED', 'CALLER_UNKNOWN'))
    const account = me?.account
    if (me === undefined || account === undefined)
      return reply.redirect(path(`/account?${new URLSearchParams({ next: request.url })}`, request))
    return show(request, reply, async (caller) => read({ ...me, account }, caller))
  }

  app.get<Asked>('/login/key', (request, reply) => {
    const { key = '' } = request.query
    if (!/^[0-9a-f]{64}$/.test(key)) throw badRequest('this address is truncated', 'copy all of it')
    return showSignedIn(request, reply, async (me, { client }) => (
      <ApproveKeyPage me={me} publicKey={key} keys={(await client.access.account(me.account)).keys} />
    ))
  })

  app.get<Asked>('/login/browser', (request, reply) =>
    show(request, reply, async ({ client }) => (
      <NewBrowserPage me={await client.access.whoAmI()} next={returnPath(request.query.next)} />
    )),
  )

  app.get<Asked>('/login/npm/:pageId', async (request, reply) => {
    const { pageId } = request.params
    if (!(await gateway.logins.isOpen(pageId)))
      throw notFound('this login has expired, or is done', 'start it again in the terminal')
    const { from = '' } = request.query
    const seen = gateway.logins.addressOf(pageId)
    const isHere = seen !== undefined && networkOf(seen) === networkOf(request.ip)
    const origin = {
      address: seen ?? (isIP(from) === 0 ? undefined : from),
      isSeen: seen !== undefined,
      isHere,
    }
    return showSignedIn(request, reply, (me) => <NpmLoginPage me={me} pageId={pageId} origin={origin} />)
  })

  app.get('/login/cargo', (request, reply) =>
    showSignedIn(request, reply, (me) => <CargoLoginPage me={me} />),
  )
}
