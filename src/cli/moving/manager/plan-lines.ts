import { shortened } from '../shortened.js'
import type { RemoteRepository } from './manager.js'
import type { Plan, PlannedRepository } from './plan.js'

/** Describes a plan for people. */
export function planLines(plan: Plan, remotes: ReadonlyMap<string, RemoteRepository>): string[] {
  const section = (title: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : [title, ...shortened(lines).map((line) => `  ${line}`)]
  const ofImages = plan.repositories.flatMap(({ name }) => remotes.get(name)?.images?.alsoAt ?? [])
  return [
    ...section(
      'Repositories:',
      plan.repositories.map((each) => repositoryLine(each, remotes.get(each.name))),
    ),
    ...section(
      'Order of upstreams:',
      plan.groups.map(({ members }) => members.join(', then ')),
    ),
    ...section('Reserved, so that no upstream is asked for them:', plan.reserve),
    ...section(
      'Your versions beside those of the upstream, as with `upstream unhide --merge`. Check that you trust their public side:',
      plan.merge ?? [],
    ),
    ...section(
      'Names of third parties. They move only if they are in "merge", or in "reserve", which hides the upstream\'s package:',
      plan.thirdParty,
    ),
    ...section('Let your load balancer pass these addresses of images on to the gateways:', ofImages),
    ...section('Cannot move:', plan.cannotMove),
    ...section('Passwords and tokens cannot move. Make these accounts:', plan.accounts.flatMap(accountLines)),
  ]
}

function repositoryLine(planned: PlannedRepository, remote: RemoteRepository | undefined): string {
  const { name, addresses, folder, restrict, upstream, copyCache } = planned
  const hosted = folder === undefined ? 'its packages move' : `its files move to file:${folder}/`
  const parts = [
    remote?.kind === 'hosted' && hosted,
    upstream &&
      `becomes the upstream ${upstream.name}, at ${upstream.url}${upstream.privateNetwork ? ' (private network)' : ''}`,
    copyCache && 'its cache is copied',
    restrict && `restricted: ${restrict.join(', ') || 'no scope'}`,
    addresses.length > 0 && `answers at ${addresses.join(', ')}`,
  ]
  return `${name} (${remote?.format} ${remote?.kind}): ${parts.filter(Boolean).join('; ') || 'nothing to do'}`
}

function accountLines({ name, roles, commands: [first, ...more] }: Plan['accounts'][number]): string[] {
  return [
    `${first}  # ${name}${roles.length === 0 ? '' : `: ${roles.join(', ')}`}`,
    ...more.map((line) => `${line}  # once the account exists`),
  ]
}
