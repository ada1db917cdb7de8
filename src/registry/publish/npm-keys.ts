import type { ReadDemand } from '../../model/read-demand.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { openView } from '../read-view.js'

export interface NpmKeys {
  readonly index: number
  readonly publicKeys: readonly Uint8Array[]
}

/** Returns the keys with which nodes signed versions for npm clients, also those of nodes that are gone. */
export async function listNpmKeys(
  context: RegistryContext,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<NpmKeys> {
  await using view = await openView(context, demand, options)
  return { index: view.appliedIndex, publicKeys: view.npmKeys }
}
