import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { allEntries } from '../../client/pages.js'
import { MarketplaceError } from '../../model/error.js'
import { FORMATS } from '../../model/format.js'
import type { Namespace } from '../../model/package-id.js'
import { type CommandContext, signerOfToken } from '../command-context.js'
import { formatOfTool, setupOf, type Tool } from './tool-files.js'

const ANSWER_MS_MAX = 5_000

/**
 * Returns the reserved patterns and the packages of the registry in the format of a tool, if its settings need them. Undefined if the registry
 * does not tell.
 * @param token to ask with, in place of the login
 */
export async function ownNamesFor(
  context: CommandContext,
  tool: Tool,
  url: string,
  token: string | undefined,
): Promise<string[] | undefined> {
  if (!setupOf(tool).needsOwnNames) return undefined
  const prefix = FORMATS[formatOfTool(tool)].qualifiedName('')
  const ask = async ({ upstreams, registry }: MarketplaceClient) => {
    const { reserved } = await upstreams.list()
    const packages = await allEntries((page) => registry.listPackages(`${prefix}*` as Namespace, page))
    const names: string[] = [...reserved, ...packages.map(({ id }) => id.name)]
    return names.filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length))
  }
  try {
    const there = context.hasCluster ? context : context.at(url)
    if (token === undefined) return await there.withClusterFor(ANSWER_MS_MAX, ask)
    const { clusterId } = await there.greet(ANSWER_MS_MAX)
    return await there.withIdentity({ signer: signerOfToken(token, '--token'), clusterId }, ask)
  } catch (error) {
    if (error instanceof MarketplaceError) return undefined
    throw error
  }
}
