import type { ShownUpstreamCache } from '../../client/calls/upstream-calls.js'
import { parsePatternArgument, readCacheLimit, unpinChange } from '../../client/typed-upstream.js'
import { amountText, limitText, pinsOf, totalOf } from '../../client/upstream-text.js'
import { counted } from '../../model/count.js'
import { formatBytes } from '../../model/size.js'
import type { CacheUsage } from '../../model/upstream-package.js'
import { type AddCommand, dryRunOption, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'

interface CacheOptions {
  readonly maxSize?: string
  readonly maxUnused?: string
  readonly preview?: boolean
  readonly dryRun?: boolean
}

/** Versions that a preview prints. `--json` has more. */
const SHOWN_MAX = 20
/** Packages and repositories that are named by their size. */
const LARGEST_MAX = 10

/** `ggen-market upstream cache`, `pin` and `unpin` */
export const addUpstreamCacheCommands: AddCommand = (parent, context) => {
  parent
    .command('cache')
    .summary('Show the cache of upstream packages and images, or limit it')
    .description(
      'Show the cache of upstream packages and images, or limit it. The least recently used versions are evicted first, and fetched again on demand. A limit that you omit stays as it is.',
    )
    .option('--max-size <size>', 'Evict above this size, such as 50GiB, or `none`')
    .option('--max-unused <days>', 'Evict what was not downloaded for this long, such as 90d, or `none`')
    .option('--preview', 'List what would be evicted, and change nothing')
    .addOption(dryRunOption('preview'))
    .addHelpText(
      'after',
      example('upstream cache', 'upstream cache --max-size 50GiB --max-unused 90d --preview'),
    )
    .action((options, command) => cache(context(command), options))
  for (const [name, description] of [
    ['pin', 'Never evict cached versions of these packages'],
    ['unpin', 'Remove pins. Those of `upstream prefetch` are named lock:NAME'],
  ] as const)
    parent
      .command(name)
      .description(description)
      .argument('<names...>', 'Names, such as react, or prefixes with a star, such as @types/*')
      .addHelpText('after', example(`upstream ${name} react '@types/*'`))
      .action((patterns, _, command) => setPinned(context(command), name === 'pin', patterns))
}

async function cache(
  context: CommandContext,
  { preview = false, dryRun: _flag, ...typed }: CacheOptions,
): Promise<void> {
  const given = readCacheLimit(typed)
  const isGiven = Object.keys(given).length > 0
  const shown = await context.withCluster(async ({ upstreams }) => {
    const present = await upstreams.cache()
    return isGiven ? upstreams.cache({ ...present.limit, ...given }) : present
  })
  const made =
    isGiven && !preview
      ? await context.changeAccess({ action: 'setUpstreamCacheLimit', ...shown.limit })
      : undefined
  const { historyId: _, ...json } = shown
  context.output.result(
    { ...json, preview, changed: made?.changed ?? false, index: made?.index ?? shown.index },
    linesOf(shown, preview),
  )
}

function linesOf(cache: ShownUpstreamCache, preview: boolean): string[] {
  const { limit, pauses, usage, evictable } = cache
  const pins = pinsOf(cache)
  const largest = preview ? [] : cache.largest.slice(0, LARGEST_MAX)
  const { sizeBytesMax, unusedDaysMax } = limit
  const going = totalOf(usage, 'evictable')
  const leftBytes = totalOf(usage, 'cached').bytes - going.bytes
  const listed = preview ? evictable.slice(0, SHOWN_MAX) : []
  return [
    ...(usage.length === 0 ? ['the cache is empty'] : usage.map(usageLine)),
    ...(largest.length === 0 ? [] : ['largest:']),
    ...largest.map(({ protocol, name, bytes }) => `  ${protocol}  ${name}  ${formatBytes(bytes)}`),
    ...(pins.length === 0 ? [] : [`pinned: ${pins.join(', ')}`]),
    `limit: ${limitText(limit)}`,
    ...((sizeBytesMax ?? unusedDaysMax)
      ? [`${preview ? 'would evict' : 'to evict'}: ${amountText(going)}`]
      : []),
    ...listed.map(
      ({ protocol, name, version, sizeBytes, unusedDays }) =>
        `  ${protocol}  ${name}@${version}  ${formatBytes(sizeBytes)}  unused for ${counted(unusedDays, 'day')}`,
    ),
    ...(preview && going.versions > listed.length ? [`  and ${going.versions - listed.length} more`] : []),
    ...(leftBytes > (sizeBytesMax ?? leftBytes)
      ? [`${formatBytes(leftBytes)} stay, above the limit: they are pinned, or cannot be fetched again`]
      : []),
    ...pauses.map(({ upstream, failure }) => `eviction is paused for ${upstream}: ${failure}`),
    ...(preview ? ['nothing was changed'] : []),
  ]
}

function usageLine({ upstream = '(no upstream)', protocol, cached, pinned, withdrawn }: CacheUsage): string {
  const parts = Object.entries({ pinned, withdrawn }).filter(([, { versions }]) => versions > 0)
  const notes = parts.map(([what, amount]) => `; ${what}: ${amountText(amount)}`)
  return `${upstream}  ${protocol}  ${amountText(cached)}${notes.join('')}`
}

async function setPinned(context: CommandContext, pinned: boolean, given: readonly string[]): Promise<void> {
  const changes = given.map((text) =>
    pinned
      ? ({ action: 'pinUpstreamPackages', packages: parsePatternArgument(text, 'NAMES') } as const)
      : unpinChange(text, 'NAMES'),
  )
  const { signer } = await context.signingKey(undefined, { make: false })
  const names = await context.withCluster(async ({ access }) => {
    const names = []
    for (const [at, change] of changes.entries()) {
      const { changed } = await access.change(signer, change)
      names.push({ packages: 'packages' in change ? change.packages : given[at], changed })
    }
    return names
  })
  context.output.result(
    { pinned, names },
    names.map(({ packages, changed }) =>
      changed
        ? `${pinned ? 'pinned' : 'unpinned'} ${packages}`
        : `${packages} was ${pinned ? 'pinned already' : 'not among the pins'}`,
    ),
  )
}
