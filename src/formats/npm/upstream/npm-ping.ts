import type { DocumentRequests } from '../../../upstream/document-requests.js'
import { neverAbsent } from '../../../upstream/look-up.js'
import { readBody, type UpstreamResponse } from '../../../upstream/upstream-client.js'
import { UpstreamFailure, unexpectedStatus } from '../../../upstream/upstream-failure.js'

const ANSWER_BYTES_MAX = 1024 * 1024

/** Not every registry has this route. @returns a doubt if there is no answer to it. @throws UPSTREAM_FAILED */
export function pingNpm({ upstream, get }: DocumentRequests): Promise<string | undefined> {
  const check = async (response: UpstreamResponse) => {
    const { status } = response
    if ([401, 403, 407].includes(status)) throw unexpectedStatus(upstream, '/-/ping', status)
    if (status !== 200)
      return `${upstream.url} answers, but not to \`npm ping\`: the path may be wrong. Try a package: ggen-market upstream show NAME`
    if (!/^\s*</.test(String(await readBody(upstream, response, ANSWER_BYTES_MAX)))) return undefined
    throw new UpstreamFailure(upstream, 'it answers with a web page', {
      help: 'use the address that npm gets as `registry`, and check whether it needs a token',
    })
  }
  return get('-/ping', { accept: 'application/json' }, check, neverAbsent)
}
