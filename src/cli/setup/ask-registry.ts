import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { allEntries } from '../../client/pages.js'
import { MarketplaceError } from '../../model/error.js'
import { FORMATS } from '../../model/format.js'
import type { Namespace } from '../../model/package-id.js'
import { type CommandContext, signerOfToken } from '../command-context.js'
import { formatOfTool, setupOf, type Tool, type ToolPlace } from './tool-files.js'

const ANSWER_MS_MAX = 5_000

/** What the settings of a tool may need to know about the registry. */
type RegistryAnswer = Pick<ToolPlace, 'ownNames' | 'hasUpstream' | 'upstreamUrls'>

/**
 * Asks the registry for what the setup of a tool needs: whether it has an upstream of the format, and its reserved patterns and packages.
 * The answer is empty if the registry does not tell.
 * @param token to ask with, in place of the login
 */
export async function askRegistry(
  context: CommandContext,
  tool: Tool,
  url: string,
  token: string | undefined,
): Promise<RegistryAnswer> {
  const { needsOwnNames, needsUpstream } = setupOf(tool)
  if (!needsOwnNames && !needsUpstream) return {}
  const format = formatOfTool(tool)
  const prefix = FORMATS[format].qualifiedName('')
  const ask = async (client: MarketplaceClient): Promise<RegistryAnswer> => {
    const { upstreams, reserved } = await client.upstreams.list()
    const upstreamUrls = upstreams.filter(({ protocol }) => protocol === format).map(({ url }) => url)
    const hasUpstream = upstreamUrls.length > 0
    if (!needsOwnNames) return { hasUpstream, upstreamUrls }
    const packages = await allEntries((page) => client.registry.listPackages(`${prefix}*` as Namespace, page))
    const names: string[] = [...reserved, ...packages.map(({ id }) => id.name)]
    const ownNames = names.filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length))
    return { hasUpstream, upstreamUrls, ownNames }
  }
  try {
    const there = context.hasCluster ? context : context.at(url)
    if (token === undefined) return await there.withClusterFor(ANSWER_MS_MAX, ask)
    const { clusterId } = await there.greet(ANSWER_MS_MAX)
    return await there.withIdentity({ signer: signerOfToken(token, '--token'), clusterId }, ask)
  } catch (error) {
    if (error instanceof MarketplaceError) return {}
    throw error
  }
}
