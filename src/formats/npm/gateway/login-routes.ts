import { randomBytes } from 'node:crypto'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { LOGIN_LIMITS } from '../../../access/login-limits.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest, isAccessRefusal, notFound } from '../../../gateway/gateway-error.js'
import { hasLoginPages } from '../../../gateway/login-pages.js'
import { refusalOf } from '../../../gateway/refusal.js'
import { refuseOpenToken } from '../../../gateway/request-guard.js'
import { nameOfToken } from '../../../gateway/token-name.js'
import { MarketplaceError } from '../../../model/error.js'
import { formatToken } from '../../../trust/token-text.js'
import { endedPage, loggedInPage, loginPage, PAGE_HEADERS } from './login-page.js'
import { PasswordLogins } from './password-login.js'
import { ScryptProcess } from './scrypt-process.js'

const POLL_SECONDS = String(LOGIN_LIMITS.pollMs / 1_000)

interface PagePath {
  readonly Params: { readonly pageId: string }
  readonly Body: URLSearchParams
}

interface PasswordLogin {
  readonly Params: { readonly user: string }
  readonly Body: { readonly name?: unknown; readonly password?: unknown } | undefined
}

/**
 * Logging in. The client shows the address of a page, the user gives it a token there, and the client collects the token. A login may come with
 * an old token, which counts for nothing here.
 */
export function loginRoutes(app: FastifyInstance, parts: GatewayParts): void {
  const sessions = parts.logins
  const scrypt = new ScryptProcess(parts.clock)
  app.addHook('onClose', async () => scrypt.stop())
  const passwords = new PasswordLogins(parts, scrypt.derive)
  const isClaimed = async () => (await parts.anonymous.client.access.whoAmI()).claimed

  app.post('/-/v1/login', async (request) => {
    const { pageId, secret } = sessions.open()
    sessions.noteAddress(secret, request.ip)
    const base = parts.url('/npm/-/v1/login', request)
    return {
      loginUrl: `${base}/${pageId}?${new URLSearchParams({ from: request.ip })}`,
      doneUrl: `${base}/done/${secret}`,
    }
  })

  app.get<{ Params: { secret: string } }>('/-/v1/login/done/:secret', async (request, reply) => {
    reply.header('cache-control', 'no-store')
    // A page of another site could make a browser ask, to pass for its address.
    if (request.headers['sec-fetch-site'] === undefined)
      sessions.noteAddress(request.params.secret, request.ip)
    const found = await sessions.collect(request.params.secret)
    if (found === undefined) throw notFound('this login has expired', 'start it again')
    if (found !== 'waiting') return found
    // If the nodes cannot pass the token on, the next question must be able to reach another gateway.
    if (request.raw.httpVersionMajor === 1) reply.header('connection', 'close')
    return reply.code(202).header('retry-after', POLL_SECONDS).send({})
  })

  app.get<PagePath>('/-/v1/login/:pageId', async (request, reply) => {
    if (!(await sessions.isOpen(request.params.pageId))) return show(reply, 404, endedPage())
    if (await hasLoginPages(parts, request))
      return reply.redirect(
        parts.url(
          `/login/npm/${request.params.pageId}${new URL(request.url, parts.url('/')).search}`,
          request,
        ),
      )
    return show(reply, 200, loginPage({ claimed: await isClaimed() }))
  })

  app.post<PagePath>('/-/v1/login/:pageId', async (request, reply) => {
    const { params, body } = request
    if (!(await sessions.isOpen(params.pageId))) return show(reply, 404, endedPage())
    refuseOpenToken(request)
    const claimed = await isClaimed()
    const isFresh = body.get('fresh') !== null
    if (isFresh && claimed)
      return show(reply, 403, loginPage({ claimed, problem: 'This registry has an admin now.' }))
    try {
      const token = isFresh ? newToken() : await givenToken(passwords, body, request.ip)
      const name = await nameOfToken(parts, request, token)
      const { access } = parts.callerOf(request, `Bearer ${token}`).client
      return (await sessions.finish(params.pageId, token, access))
        ? show(reply, 200, loggedInPage(name))
        : show(reply, 404, endedPage())
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      const { message, help } = isAccessRefusal(error) ? error : refusalOf(error, request, parts.logger)
      return show(
        reply,
        403,
        loginPage({ claimed, problem: `This did not work: ${message}. ${capitalized(help)}` }),
      )
    }
  })

  app.put<PasswordLogin>('/-/user/:user', async (request, reply) => {
    const { name, password } = request.body ?? {}
    if (typeof name !== 'string' || typeof password !== 'string')
      throw badRequest('the body has no name, or no password', 'use `npm login`')
    refuseOpenToken(request)
    const token = (await isClaimed()) ? await passwords.newToken(name, password, request.ip) : newToken()
    return reply.code(201).send({ ok: true, id: request.params.user, token })
  })
}

/** Returns the token that the user typed, or one for the name and the password. @throws CALLER_UNKNOWN, OVERLOADED */
async function givenToken(
  passwords: PasswordLogins,
  body: URLSearchParams,
  address: string,
): Promise<string> {
  const [account, password] = [body.get('name') ?? '', body.get('password') ?? '']
  if (password !== '') return passwords.newToken(account.trim(), password, address)
  return (body.get('token') ?? '').trim()
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}

function newToken(): string {
  return formatToken(randomBytes(32))
}

function show(reply: FastifyReply, status: number, html: string): FastifyReply {
  return reply.code(status).headers(PAGE_HEADERS).send(html)
}
