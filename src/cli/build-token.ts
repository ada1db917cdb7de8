import { MarketplaceError } from '../model/error.js'

/** The variables of a build. */
export type BuildEnvironment = Readonly<Record<string, string | undefined>>

/** Whether this is a build that can prove what it builds. */
export function canProveBuild(env: BuildEnvironment): boolean {
  return [env.GGEN_MARKET_ID_TOKEN, env.ACTIONS_ID_TOKEN_REQUEST_URL].some((text) => (text ?? '') !== '')
}

/** GitHub makes a token for each question. Other services put one into the environment. */
export async function findToken(env: BuildEnvironment, audience: string): Promise<string> {
  const { GGEN_MARKET_ID_TOKEN: given = '', ACTIONS_ID_TOKEN_REQUEST_URL: address = '' } = env
  if (given.trim() !== '') return given.trim()
  const { NodeOutbound } = await import('../runtime/outbound/node-outbound.js')
  const outbound = new NodeOutbound()
  try {
    const { status, body } = await outbound.send({
      method: 'GET',
      url: `${address}${address.includes('?') ? '&' : '?'}audience=${encodeURIComponent(audience)}`,
      headers: { authorization: `Bearer ${env.ACTIONS_ID_TOKEN_REQUEST_TOKEN ?? ''}` },
      timeoutMs: 10_000,
      answerBytesMax: 64 * 1024,
      // The service that runs this build has set it.
      mayBePrivate: true,
    })
    const { value } = status === 200 ? JSON.parse(Buffer.from(body).toString()) : { value: undefined }
    if (typeof value === 'string') return value
    throw noToken(`answered with status ${status}`)
  } catch (error) {
    if (error instanceof SyntaxError) throw noToken('did not answer with JSON')
    throw error
  } finally {
    outbound.close()
  }
}

function noToken(what: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'UNREACHABLE',
    field: 'ACTIONS_ID_TOKEN_REQUEST_URL',
    message: `the service that makes tokens for this CI job ${what}`,
    help: 'check that the workflow has the permission `id-token: write`',
  })
}
