import type { CommandContext } from '../../../cli/command-context.js'
import { MarketplaceError } from '../../../model/error.js'

/** How long to ask the cluster which crates it has. */
const UPSTREAMS_MS = 5_000

/** Whether the crates of crates.io come through the configured cluster. Without an answer, cargo goes on to ask crates.io. */
export async function replacesCratesIo(
  context: CommandContext,
  tool: string,
  flag?: boolean,
): Promise<boolean> {
  if (tool !== 'cargo') return false
  if (flag !== undefined || !context.hasCluster) return flag ?? false
  try {
    const { upstreams } = await context.withClusterFor(UPSTREAMS_MS, (client) => client.upstreams.list())
    return upstreams.some(({ protocol, packages }) => protocol === 'cargo' && packages.includes('*'))
  } catch (error) {
    if (error instanceof MarketplaceError) return false
    throw error
  }
}
