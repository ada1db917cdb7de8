import { displayNamespace } from '../../access/display-name.js'
import type { NodeState } from '../../client/cluster/cluster-status.js'
import { counted, formatCount } from '../../model/count.js'
import { daysUntilFull } from '../../model/disk-use.js'
import type { GroupUsage, RegistryUsage, Removable } from '../../model/registry-usage.js'
import { formatBytes } from '../../model/size.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { judgeSpace } from '../doctor/space-check.js'
import { alignedLines } from './cluster-table.js'
import { collectGarbage } from './collect-garbage.js'

/** Namespaces and rules in the text. `--json` has more. */
const ROWS_MAX = 20

/** `ggen-market cluster usage` shows what takes the space, what would free it, and when each disk is full. */
export const clusterUsageCommand: AddCommand = (parent, context) => {
  parent
    .command('usage')
    .summary('Show what fills the disks, and when they are full')
    .description(
      'Show the bytes of each namespace, format and upstream, what rules would free, and when each disk is full. For admins.',
    )
    .option('--collect', 'Collect garbage now: free removed content that no push has used for an hour')
    .addHelpText('after', example('cluster usage', 'cluster usage --json', 'cluster usage --collect'))
    .action((options, command) => (options.collect ? collectGarbage : clusterUsage)(context(command)))
}

async function clusterUsage(context: CommandContext): Promise<void> {
  const { nodes, usage } = await context.withCluster(async (client) => ({
    nodes: (await client.clusterStatus()).nodes,
    usage: await client.usage(),
  }))
  const warnings = judgeSpace({ nodes }).map(({ message }) => message)
  context.output.result(
    { ...usage, cacheLimit: usage.cacheLimit ?? null, nodes: nodes.map(shown), warnings },
    [
      ...usageLines(usage),
      ...table(['NODE', 'USED', 'FREE', 'GROWTH A DAY', 'FULL IN'], nodes.map(diskCells)),
      ...warnings.flatMap((message, at) => [...(at === 0 ? [''] : []), `warning: ${message}`]),
    ],
  )
}

function usageLines(usage: RegistryUsage): readonly string[] {
  const { namespaces, namespaceCount, retention, cacheLimit } = usage
  const groups = (title: string, all: readonly GroupUsage[]) =>
    table(
      [title, 'VERSIONS', 'SIZE', 'SHARED'],
      all.map((each) => [...cells(each.name || '(none)', each), formatBytes(each.sharedBytes)]),
    )
  const more = (count: number) =>
    count > ROWS_MAX ? [`and ${formatCount(count - ROWS_MAX)} more: see --json`] : []
  return [
    `${formatBytes(usage.bytes)} in the archives of ${counted(usage.versions, 'version')}`,
    `${formatBytes(usage.garbageBytes)} more wait for garbage collection on ${usage.nodeId}`,
    ...(usage.garbageBytes > 0 ? ['to collect it now, run: ggen-market cluster usage --collect'] : []),
    ...groups('NAMESPACE', namespaces.slice(0, ROWS_MAX)),
    ...more(namespaceCount),
    ...groups('FORMAT', usage.formats),
    ...groups('UPSTREAM', usage.upstreams),
    ...table(
      ['RULE', 'VERSIONS', 'WOULD FREE'],
      [
        ...(cacheLimit === undefined ? [] : [cells('limit of the upstream cache', cacheLimit)]),
        ...retention
          .slice(0, ROWS_MAX)
          .map((each) =>
            cells(`retention of ${displayNamespace(each.namespace)}: ${each.rule || 'pre-releases'}`, each),
          ),
      ],
    ),
    ...more(retention.length),
  ]
}

function cells(name: string, { versions, bytes }: Removable): string[] {
  return [name, formatCount(versions), formatBytes(bytes)]
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): readonly string[] {
  return rows.length === 0 ? [] : ['', ...alignedLines([head, ...rows], (column) => column > 0)]
}

function diskCells({ id, disk, reachable }: NodeState): string[] {
  if (disk === undefined) return [id, '-', '-', '-', reachable ? 'not reported' : 'unreachable']
  const { sizeBytes, freeBytes, growthBytesPerDay: growth } = disk
  const days = daysUntilFull(disk)
  return [
    id,
    formatBytes(sizeBytes - freeBytes),
    formatBytes(freeBytes),
    growth === undefined ? 'unknown' : formatBytes(growth),
    days === undefined ? 'unknown' : Number.isFinite(days) ? counted(days, 'day') : 'never',
  ]
}

/** `daysUntilFull` is null if the growth is unknown or 0. */
function shown({ id, reachable, disk }: NodeState): Record<string, unknown> {
  if (disk === undefined) return { id, reachable, disk: null }
  const { growthBytesPerDay = null, ...space } = disk
  const days = daysUntilFull(disk)
  const forecast = { growthBytesPerDay, daysUntilFull: Number.isFinite(days) ? days : null }
  return { id, reachable, disk: { usedBytes: disk.sizeBytes - disk.freeBytes, ...space, ...forecast } }
}
