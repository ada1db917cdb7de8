import { join } from 'node:path'
import { basicAuthorization } from '../../.build/bench/python-peers.js'
import { runMarket, startCluster } from '../upstream/claimed-cluster.mjs'
import { User } from './user.mjs'

/**
 * Starts a private registry. `setUp(user, tool, url)` runs `ggen-market setup` as its admin, in the project of a user.
 * @param userEnv as for {@link User}
 */
export async function startRegistry(count, userEnv = undefined, settings = {}) {
  const front = await startCluster(count, settings)
  await front.market('access', 'mode', 'private')
  const token = (await front.market('token', 'create', 'test', '--role', 'publisher')).trim()
  const { status } = await fetch(`${front.gateways[0]}/pypi/simple/six/`)
  if (status !== 401) throw new Error(`a private registry answers an anonymous caller with ${status}`)
  const newUser = (name) => new User(join(front.cluster.folder, 'users', name), userEnv)
  const setUp = (user, tool, url) => {
    const { GGEN_MARKET_HOME, GGEN_MARKET_ENDPOINTS } = front.env
    const env = { ...user.env, GGEN_MARKET_HOME, GGEN_MARKET_ENDPOINTS }
    return runMarket(['setup', tool, url], { cwd: user.project, env })
  }
  return { ...front, token, newUser, setUp }
}

export const headersOf = (token) => ({ authorization: basicAuthorization(`__token__:${token}`) })
export const indexOf = (gateway, token) => `${gateway.replace('//', `//__token__:${token}@`)}/pypi/simple/`

/** Returns what is wrong with the files at an index: each must be on the page of its `project`, and have these `bytes` behind its link. */
export async function missingAt(gateway, token, files) {
  const headers = headersOf(token)
  const problems = []
  for (const { project, name, bytes } of files) {
    const accept = 'application/vnd.pypi.simple.v1+json'
    const page = await fetch(`${gateway}/pypi/simple/${project}/`, { headers: { ...headers, accept } })
    const text = await page.text()
    const listed = page.ok ? JSON.parse(text).files.find(({ filename }) => filename === name) : undefined
    const file = listed && (await fetch(new URL(listed.url, page.url), { headers }))
    if (file === undefined) problems.push(`${name} is not on ${page.url} (${page.status})`)
    else if (!file.ok) problems.push(`${file.url}: ${file.status} ${await file.text()}`)
    else if (!Buffer.from(await file.arrayBuffer()).equals(bytes))
      problems.push(`${file.url} has other bytes`)
  }
  return problems
}
