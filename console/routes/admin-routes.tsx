import { TLSSocket } from 'node:tls'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { VNode } from 'preact'
import type { WhoAmI } from '../../src/client/calls/access-answers.js'
import { allEntries } from '../../src/client/pages.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { formatReference, namesImage, parseExactImage, repositoryName } from '../../src/model/image-name.js'
import { readAdmin } from '../admin/admin-frame.js'
import { OverviewPage, readOverview } from '../admin/overview.js'
import { ScopesPage } from '../admin/scopes.js'
import { readSso, SsoPage } from '../admin/sso.js'
import { StoragePage } from '../admin/storage.js'
import { PAST_TAKEDOWNS, TakedownPage } from '../admin/takedown.js'
import { TokensPage } from '../admin/tokens.js'
import { ifThere } from '../pages/package-data.js'
import { readSigned } from '../signed-part.js'
import { type Asked, filledIn, type PageParts } from './page-parts.js'

type ReadPage = (
  caller: GatewayCaller,
  me: WhoAmI,
  request: FastifyRequest<Asked>,
  reply: FastifyReply,
) => Promise<VNode>

export function adminRoutes(app: FastifyInstance, { gateway, show }: PageParts): void {
  const page = (path: string, read: ReadPage) =>
    app.get<Asked>(path, (request, reply) =>
      show(request, reply, async (caller) =>
        read(caller, await readAdmin(caller, gateway.clock.wallMs()), request, reply),
      ),
    )
  const accountsOf = ({ client }: GatewayCaller) => allEntries((next) => client.access.accounts(next))

  page('/admin', async (caller, me, { socket }) => {
    const certificate = socket instanceof TLSSocket ? socket.getX509Certificate() : undefined
    const untilMs = certificate && Date.parse(certificate.validTo)
    return <OverviewPage me={me} certificateUntilMs={untilMs} {...(await readOverview(caller))} />
  })
  page('/admin/tokens', async (caller, me) => <TokensPage me={me} accounts={await accountsOf(caller)} />)
  page('/admin/sso', async (caller, me) => <SsoPage me={me} {...(await readSso(caller))} />)
  page('/admin/scopes', async (caller, me) => {
    const [settings, accounts] = await Promise.all([
      ifThere(caller.client.people.settings()),
      accountsOf(caller),
    ])
    return <ScopesPage me={me} settings={settings} accounts={accounts} />
  })
  page('/admin/storage', async ({ client }, me, request, reply) => {
    const [{ nodes }, quotas, usage] = await Promise.all([
      client.clusterStatus(),
      allEntries((next) => client.quotas.list(next)),
      readSigned(gateway, request, reply, (calls) => calls.usage()),
    ])
    return <StoragePage me={me} nodes={nodes} quotas={quotas} usage={usage} />
  })
  page('/admin/takedown', async (_, me, request, reply) => {
    const { version, upstream } = filledIn(request.query)
    const asked = { version, upstream: upstream === undefined ? undefined : (true as const) }
    if (version === undefined) {
      const past = await readSigned(gateway, request, reply, ({ access }) => access.writes(PAST_TAKEDOWNS))
      return <TakedownPage me={me} asked={asked} past={past} />
    }
    if (namesImage(version)) {
      const { ref, reference } = parseExactImage(version)
      const call = { repository: repositoryName(ref), reference: formatReference(reference) }
      const preview = await readSigned(gateway, request, reply, ({ access }) =>
        access.previewImageTakedown(ref, reference),
      )
      return <TakedownPage me={me} asked={asked} image={{ call, preview }} />
    }
    const preview = await readSigned(gateway, request, reply, ({ access }) =>
      access.previewTakedown(version, { upstream: upstream !== undefined }),
    )
    return <TakedownPage me={me} asked={asked} preview={preview} />
  })
}
