import { isLoopback, isUrl } from '../../model/address.js'
import { MarketplaceError } from '../../model/error.js'
import type { CommandContext } from '../command-context.js'
import { type ClientKey, type ClientSources, findAuthority, readClientSetting } from '../endpoints.js'
import { userConfigFile } from '../user-folder.js'
import { readSetting } from './settings-file.js'
import { type Tool, type ToolFiles, type ToolPlace, withoutToolPath } from './tool-files.js'

/** The gateway of `make cluster`. A cluster does not tell its clients the address of its gateway. */
export const URL_DEFAULT = 'http://localhost:7701'
/** Where `ggen-market gateway` listens by default. */
const URL_OF_GATEWAY_COMMAND = 'http://localhost:7700'
/** How long to ask a port of this machine whether it has the gateway. */
const LOOK_MS = 500

/** Returns the address for a `setup` without one: the configured URL, else the gateway on this machine. @throws INVALID_ARGUMENT */
export async function defaultUrl(context: CommandContext, tool: string): Promise<string> {
  const endpoints = context.hasCluster ? context.endpoints() : []
  const url = endpoints.find(isUrl)
  if (url === undefined) return endpoints.some(isLoopback) ? localUrl(context) : URL_DEFAULT
  const sources = { ...context.sources(), flag: context.options.endpoint }
  const { name } = readClientSetting('client.endpoints', sources)?.source ?? {}
  const login = await context.logins.find([url])
  if (!isOfProject('client.endpoints', sources) || login !== undefined) return login?.publicUrl ?? url
  // A cloned repository must not choose who gets a token.
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'URL',
    message: `${name} names the registry ${url}, where you are not logged in`,
    help: `if you trust it, run \`ggen-market setup ${tool} ${url}\``,
  })
}

/** Returns the private CA that the tools should trust for an address. A cloned repository must not choose it for all projects. */
export function authorityFor(
  context: CommandContext,
  url: string,
): Pick<ToolPlace, 'authority' | 'mayNeedAuthority'> {
  if (!url.startsWith('https:')) return {}
  const sources = { ...context.sources(), flag: context.options.ca }
  const authority = findAuthority(sources)
  if (authority === 'system') return {}
  if (authority !== undefined && !isOfProject('client.ca', sources)) return { authority }
  return { mayNeedAuthority: Boolean(authority ?? sources.env.NODE_EXTRA_CA_CERTS) }
}

function isOfProject(key: ClientKey, sources: ClientSources): boolean {
  const { kind, name } = readClientSetting(key, sources)?.source ?? {}
  return kind === 'file' && sources.configFile === undefined && name !== userConfigFile(sources.env)
}

/** Takes the port of `ggen-market gateway` only if it serves the configured cluster, and the usual port does not. */
export async function localUrl(context: CommandContext): Promise<string> {
  const idAt = (at: CommandContext) => at.greet(LOOK_MS).then(({ clusterId }) => clusterId, asUnknown)
  const clusterId = await idAt(context)
  if (clusterId === undefined) return URL_DEFAULT
  for (const url of [URL_DEFAULT, URL_OF_GATEWAY_COMMAND])
    if ((await idAt(context.at(url))) === clusterId) return url
  return URL_DEFAULT
}

function asUnknown(error: unknown): undefined {
  if (error instanceof MarketplaceError) return undefined
  throw error
}

/** An address as `setup` writes it. */
const WRITTEN = /^(?:sparse\+)?(https?:\/\/[\w.:/[\]~%-]+?)\/?$/

/**
 * Returns a warning if the default address is probably not the one that the user means. Call it before the files change.
 * The address in the project is only suggested: a cloned repository must not choose who gets a token.
 */
export async function warningAboutDefault(
  context: CommandContext,
  tool: Tool,
  { url, scope }: Pick<ToolPlace, 'url' | 'scope'>,
  { project, user, registry }: ToolFiles,
): Promise<string | undefined> {
  const [file] = [...project, ...user]
  const command = (address: string) =>
    `ggen-market setup ${tool} ${address}${scope ? ` --scope ${scope}` : ''}`
  const begin = `no address was given, so ${tool} uses ${url}`
  const at = file?.settings.find(({ value }) => value === registry)?.at
  const [, written = ''] = WRITTEN.exec((file && at && (await readSetting(file, at))) ?? '') ?? []
  const before = withoutToolPath(written)
  if (before !== written && before !== url)
    return `${begin} instead of ${before}. To go back, run: ${command(before)}`
  const endpoints = context.hasCluster ? context.endpoints() : []
  if (endpoints.length === 0 || endpoints.some((each) => isUrl(each) || isLoopback(each))) return undefined
  return `${begin}, but the cluster is at ${endpoints.join(', ')}. Name its gateway: ${command('URL')}`
}
