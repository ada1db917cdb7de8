import { MarketplaceError } from '../../model/error.js'
import { NodeOutbound } from '../../runtime/outbound/node-outbound.js'
import type { BuildEnvironment } from '../build-token.js'

/** A service that keeps repositories and builds them. */
export type Forge = 'github' | 'gitlab'

const TIMEOUT_MS = 15_000
const ANSWER_BYTES_MAX = 1024 * 1024

/**
 * Returns the claims that name a repository and its owner by their numbers. Somebody else can get the names later.
 * @param issuer address of the issuer. A GitLab server is its own issuer
 * @throws INVALID_ARGUMENT, UNREACHABLE
 */
export async function repositoryClaims(
  forge: Forge,
  path: string,
  issuer: string,
  env: BuildEnvironment,
): Promise<Record<string, string>> {
  if (!/^[\w.-]+(\/[\w.-]+)+$/.test(path))
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: `--${forge}`,
      message: `${JSON.stringify(path.slice(0, 100))} is not a repository`,
      help: 'use OWNER/REPOSITORY',
    })
  if (forge === 'github') {
    const base = (env.GITHUB_API_URL || 'https://api.github.com').replace(/\/$/, '')
    const token = env.GH_TOKEN || env.GITHUB_TOKEN
    const about = await ask(
      forge,
      path,
      `${base}/repos/${path}`,
      token && { authorization: `Bearer ${token}` },
    )
    const {
      id,
      owner,
      full_name: name,
    } = about as { id?: unknown; owner?: { id?: unknown }; full_name?: unknown }
    return claimsOf(path, { repository: name, repository_id: id, repository_owner_id: owner?.id })
  }
  const token = env.GITLAB_TOKEN
  const url = `${issuer.replace(/\/$/, '')}/api/v4/projects/${encodeURIComponent(path)}`
  const about = await ask(forge, path, url, token && { 'private-token': token })
  const {
    id,
    namespace,
    path_with_namespace: name,
  } = about as {
    id?: unknown
    namespace?: { id?: unknown }
    path_with_namespace?: unknown
  }
  return claimsOf(path, { project_path: name, project_id: id, namespace_id: namespace?.id })
}

async function ask(
  forge: Forge,
  path: string,
  url: string,
  authorization: Readonly<Record<string, string>> | '' | undefined,
): Promise<unknown> {
  const outbound = new NodeOutbound()
  try {
    const { status, body } = await outbound.send({
      method: 'GET',
      url,
      headers: { accept: 'application/json', 'user-agent': 'ggen-market', ...(authorization || {}) },
      timeoutMs: TIMEOUT_MS,
      answerBytesMax: ANSWER_BYTES_MAX,
      // The user names the server, and the request comes from the user's own machine.
      mayBePrivate: true,
    })
    if (status === 200) return JSON.parse(Buffer.from(body).toString())
    const variable = forge === 'github' ? 'GITHUB_TOKEN' : 'GITLAB_TOKEN'
    throw new MarketplaceError({
      reason: 'UNREACHABLE',
      field: `--${forge}`,
      message: `${new URL(url).host} does not show ${path}: status ${status}`,
      help: `check the name. For a private repository, set ${variable}, or name its numbers with --claim`,
    })
  } finally {
    outbound.close()
  }
}

/** @throws UNREACHABLE if a number is missing */
function claimsOf(path: string, found: Readonly<Record<string, unknown>>): Record<string, string> {
  const claims = Object.entries(found).map(([name, value]) => [name, String(value ?? '')] as const)
  if (claims.every(([name, value]) => value !== '' && (!name.endsWith('_id') || /^\d+$/.test(value))))
    return Object.fromEntries(claims)
  throw new MarketplaceError({
    reason: 'UNREACHABLE',
    message: `the answer about ${path} has no number of the repository`,
    help: 'name its numbers with --claim',
  })
}
