import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import type { GatewayParts } from '../../src/gateway/gateway.js'
import { httpStatusOf } from '../../src/gateway/gateway-error.js'
import { refuseCrossOriginForm, refuseOpenToken } from '../../src/gateway/request-guard.js'
import { sessionCookies, sessionIn } from '../../src/gateway/session-cookie.js'
import { nameOfToken } from '../../src/gateway/token-name.js'
import { MarketplaceError } from '../../src/model/error.js'
import { readAdmin } from '../admin/admin-frame.js'
import { DeletionPart } from '../admin/deletion.js'
import { readTeam, TeamRemovalPart } from '../admin/team-removal.js'
import { AccountPage, OwnAccountPage, PeopleFrame, readAccount } from '../pages/account.js'
import { AccountsPage, readAccounts } from '../pages/accounts.js'
import { InvitationPage } from '../pages/invitation.js'
import { ifThere } from '../pages/package-data.js'
import { readSetup } from '../pages/setup.js'
import { SignInPage, UnclaimedPage } from '../pages/sign-in.js'
import { WelcomePage } from '../pages/welcome.js'
import { returnPath } from '../return-path.js'
import { SESSION_LABEL } from '../session-label.js'
import { readSigned } from '../signed-part.js'
import type { Asked, PageParts } from './page-parts.js'

/** The pages on which people sign in, and change who may do what. */
export function accountRoutes(app: FastifyInstance, { gateway, path, show }: PageParts): void {
  app.get<Asked>('/account', (request, reply) =>
    show(request, reply, async (caller) => {
      const me = await caller.client.access.whoAmI()
      if (!me.claimed) return <UnclaimedPage />
      const { invitation, welcome, again, out } = request.query
      if (invitation !== undefined) return <InvitationPage me={me} />
      if (me.account !== undefined && again === undefined) {
        const data = await readAccount(caller, me.account)
        if (welcome === undefined) return <OwnAccountPage {...data} />
        return <WelcomePage {...data} setup={await readSetup(caller.client)} />
      }
      const isOut = (out ?? again) !== undefined
      const next = returnPath(welcome === undefined ? request.query.next : '/account?welcome')
      return <SignInPage me={me} issuers={await issuersForPeople(caller)} next={next} isOut={isOut} />
    }),
  )
  app.get<Asked>('/accounts', (request, reply) =>
    show(request, reply, async (caller) => {
      const found = await readAccounts(caller, request.query.cursor, gateway.clock.wallMs())
      return found.me.claimed ? <AccountsPage {...found} /> : <UnclaimedPage />
    }),
  )
  app.get<Asked & { Params: { readonly name: string } }>('/accounts/:name', (request, reply) =>
    show(request, reply, async (caller) => {
      const data = await readAccount(caller, request.params.name)
      const { account } = data
      const { leave } = request.query
      if ((request.query.delete ?? leave) !== undefined && !account.ended) {
        const me = await readAdmin(caller, gateway.clock.wallMs())
        const preview = await readSigned(gateway, request, reply, ({ people }) =>
          people.previewDeletion(account.name),
        )
        const team = leave === undefined ? undefined : await readTeam(caller, leave)
        return (
          <PeopleFrame me={me} name={account.name}>
            {team === undefined ? (
              <DeletionPart account={account} preview={preview} />
            ) : (
              <TeamRemovalPart
                account={account}
                team={team}
                preview={preview}
                nowMs={gateway.clock.wallMs()}
              />
            )}
          </PeopleFrame>
        )
      }
      return data.me.account === data.account.name ? <OwnAccountPage {...data} /> : <AccountPage {...data} />
    }),
  )

  app.register(async (forms) => {
    forms.addHook('onRequest', async (request) => refuseCrossOriginForm(request))

    forms.post<{ Body: URLSearchParams }>('/account', async (request, reply) => {
      const next = returnPath(request.body.get('next') ?? undefined)
      const token = request.body.get('token')?.trim() ?? ''
      try {
        refuseOpenToken(request)
        await nameOfToken(gateway, request, token)
      } catch (problem) {
        if (!(problem instanceof MarketplaceError)) throw problem
        const read = async () => {
          const me = await gateway.anonymous.client.access.whoAmI()
          const issuers = await issuersForPeople(gateway.anonymous)
          return <SignInPage me={me} issuers={issuers} problem={problem} next={next} />
        }
        return show(request, reply, read, httpStatusOf(problem))
      }
      reply.header('set-cookie', sessionCookies(token, request, new URL(gateway.url('', request))))
      return reply.redirect(path(next ?? '/account', request), 303)
    })

    forms.post('/account/sign-out', async (request, reply) => {
      if (sessionIn(request) !== undefined) await ifThere(endSession(gateway, request))
      reply.header('set-cookie', sessionCookies(undefined, request, new URL(gateway.url('', request))))
      return reply.redirect(path('/account?out', request), 303)
    })
  })
}

async function issuersForPeople({ client }: GatewayCaller) {
  const issuers = (await ifThere(client.access.issuers())) ?? []
  return issuers.filter(({ clientId }) => clientId !== undefined)
}

/** Ends the token that the browser made for itself. One that the user typed may be in use elsewhere. */
async function endSession({ callerOf }: GatewayParts, request: FastifyRequest): Promise<void> {
  const { client, requiredSigner: signer } = callerOf(request)
  const { token } = await client.access.whoAmI()
  if (token?.label === SESSION_LABEL)
    await client.access.change(signer, { action: 'revokeKey', keyId: signer.keyId })
}
