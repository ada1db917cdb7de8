import { displayNamespace } from '../../access/display-name.js'
import { linksOf } from '../../access/people/namespace-links.js'
import { SNAPSHOT_SCOPES } from '../../access/policy-retention.js'
import type { PolicyScope } from '../../access/policy-scope.js'
import { defaultsAfter, hasSnapshotFormat } from '../../client/typed-retention.js'
import { MarketplaceError } from '../../model/error.js'
import { prefixOf } from '../../model/name-prefix.js'
import type { Namespace } from '../../model/package-id.js'
import type { CommandContext } from '../command-context.js'

/** Asks if the default rules of the registry would take the place of the removed ones: they may purge more. @param unlinked the prefix, if only that loses them @throws CANCELLED */
export async function confirmDefaults(
  context: CommandContext,
  namespace: PolicyScope,
  isRemoved: (rule: string) => boolean,
  yes: true | undefined,
  unlinked?: Namespace,
): Promise<void> {
  if (yes) return
  const mayHaveSnapshots =
    unlinked === undefined || SNAPSHOT_SCOPES.some((each) => prefixOf(each) === prefixOf(unlinked))
  const defaults = await context.withCluster(async (client) =>
    defaultsAfter((await client.policies.list()).policies, namespace, isRemoved, {
      hasSnapshots: mayHaveSnapshots && (await hasSnapshotFormat(client)),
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
