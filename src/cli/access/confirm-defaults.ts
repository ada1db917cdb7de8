import { displayNamespace } from '../../access/display-name.js'
import { linksOf } from '../../access/people/namespace-links.js'
import type { PolicyScope } from '../../access/policy-scope.js'
import { defaultsAfter, hasSnapshotFormat } from '../../client/typed-retention.js'
import { MarketplaceError } from '../../model/error.js'
import type { Namespace } from '../../model/package-id.js'
import type { CommandContext } from '../command-context.js'

/** Asks if the default rules of the registry would take the place of the removed ones: they may purge more. @throws CANCELLED */
export async function confirmDefaults(
  context: CommandContext,
  namespace: PolicyScope,
  isRemoved: (rule: string) => boolean,
  yes: true | undefined,
): Promise<void> {
  if (yes) return
  const defaults = await context.withCluster(async (client) =>
    defaultsAfter((await client.policies.list()).policies, namespace, isRemoved, {
      hasSnapshots: await hasSnapshotFormat(client),
      hasLinks: linksOf(await client.people.links(), namespace as Namespace).length > 0,
    }),
  )
  if (defaults.length === 0) return
  const effect = `the default rules of the registry would take over from those of ${displayNamespace(namespace)}: ${defaults.join(', ')}`
  if (await context.confirm(`${effect}. Go on?`)) return
  throw new MarketplaceError({
    reason: 'CANCELLED',
    message: `nothing was changed: ${effect}`,
    help: '`ggen-market policy list` shows them. Set another rule first, or confirm it: `policy remove` and `namespace unlink` take --yes',
  })
}
