import type { NpmKeysAnswer } from '../../interface/registry.js'
import type { ReadDemand } from '../../model/read-demand.js'
import type { Unstamped } from '../answer.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { openView } from '../read-view.js'

/** Returns the keys with which nodes signed versions for npm clients, also those of nodes that are gone. */
export async function listNpmKeys(
  context: RegistryContext,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<Unstamped<NpmKeysAnswer>> {
  await using view = await openView(context, demand, options)
  return { index: view.appliedIndex, publicKeys: view.npmKeys }
}
