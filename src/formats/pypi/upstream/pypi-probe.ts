import type { DocumentRequests } from '../../../upstream/document-requests.js'
import { neverAbsent } from '../../../upstream/look-up.js'
import type { UpstreamResponse } from '../../../upstream/upstream-client.js'
import { unexpectedStatus } from '../../../upstream/upstream-failure.js'
import { SIMPLE_ACCEPT } from './pypi-page.js'

/** Asks for the list of all projects, and reads only the headers. @returns a doubt whether it is a simple index. @throws UPSTREAM_FAILED */
export function probeSimpleIndex({ upstream, get }: DocumentRequests): Promise<string | undefined> {
  const check = async ({ status, headers }: UpstreamResponse) => {
    if ([401, 403, 407].includes(status)) throw unexpectedStatus(upstream, 'its list of projects', status)
    const isIndex = /pypi\.simple/.test(String(headers['content-type'])) || upstream.url.endsWith('simple')
    if (status === 200 && isIndex) return undefined
    return `${upstream.url} answers, but perhaps not as the index that pip gets, which usually ends in /simple. Try a package: ggen-market upstream show NAME --pypi`
  }
  return get('', { accept: SIMPLE_ACCEPT }, check, neverAbsent)
}
