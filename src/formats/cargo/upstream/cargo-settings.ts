import { quietly } from '../../../model/quietly.js'
import type { DocumentRequests } from '../../../upstream/document-requests.js'
import { receiveDocument } from '../../../upstream/look-up.js'
import { UpstreamFailure } from '../../../upstream/upstream-failure.js'

/** It has three short fields, and is read on the main thread. */
const SETTINGS_BYTES_MAX = 64 * 1024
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
export async function readCargoSettings(requests: DocumentRequests): Promise<CargoSettings> {
  const answer = await requests.get('config.json', { accept: 'application/json' }, (response) =>
    receiveDocument(requests, 'config.json', response, SETTINGS_BYTES_MAX),
  )
  const settings = answer && parseCargoSettings(Buffer.from(answer.body).toString())
  if (settings !== undefined) return settings
  throw new UpstreamFailure(requests.upstream, 'it has no config.json that says where crates are', {
    help: 'use the address of its sparse index, such as https://index.crates.io',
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
