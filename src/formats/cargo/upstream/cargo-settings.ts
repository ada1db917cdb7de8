import { quietly } from '../../../model/quietly.js'
import {
  type ReachedUpstream,
  readBody,
  type UpstreamClient,
  type UpstreamRequest,
} from '../../../upstream/upstream-client.js'
import { UpstreamFailure, unexpectedStatus } from '../../../upstream/upstream-failure.js'

const SETTINGS_BYTES_MAX = 1024 * 1024
/** Each marker in a template expands to a name, a version or a checksum. */
const TEMPLATE_LENGTH_MAX = 4_096

/** The `config.json` of a cargo registry (Cargo Book, "Index configuration"). */
export interface CargoSettings {
  /** `dl`: where crates are. */
  readonly template: string
  /** `auth-required`: downloads need the token too, on whatever host they are. */
  readonly isAuthRequired: boolean
  /** Address of the web API, without a slash at the end. Without it, the registry has no search and no owners. */
  readonly api?: string | undefined
}

/** @throws UPSTREAM_FAILED */
export function readCargoSettings(
  client: Pick<UpstreamClient, 'get'>,
  upstream: ReachedUpstream,
  limits: Pick<UpstreamRequest, 'retryWithinMs' | 'silenceMs'> = {},
): Promise<CargoSettings> {
  const request = { url: `${upstream.url}/config.json`, headers: { accept: 'application/json' }, ...limits }
  return client.get(upstream, request, async (response) => {
    const { status } = response
    if (status !== 200 && status !== 404) throw unexpectedStatus(upstream, 'config.json', status)
    const body = status === 200 ? await readBody(upstream, response, SETTINGS_BYTES_MAX) : ''
    const settings = parseCargoSettings(String(body))
    if (settings !== undefined) return settings
    throw new UpstreamFailure(upstream, 'it has no config.json that says where crates are', {
      help: 'use the address of its sparse index, such as https://index.crates.io',
    })
  })
}

/** Returns undefined if the text does not say where crates are. */
export function parseCargoSettings(text: string): CargoSettings | undefined {
  const { dl, api, 'auth-required': required } = quietly(() => JSON.parse(text)) ?? {}
  if (typeof dl !== 'string' || dl.length > TEMPLATE_LENGTH_MAX) return undefined
  return {
    template: dl,
    isAuthRequired: required === true,
    api: typeof api === 'string' ? api.replace(/\/$/, '') : undefined,
  }
}
