import type { RegistryContext } from '../registry/context.js'
import { Evictor } from '../registry/upstream/evictor.js'
import type { StartupContext } from './startup.js'

/** Begins to keep the upstream cache within its limit whenever this node leads. */
export function startEvictor({ metrics, closers }: StartupContext, context: RegistryContext): void {
  closers.use('evictor', new Evictor({ ...context, metrics })).start()
}
