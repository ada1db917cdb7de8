import { displayId } from '../../access/display-name.js'
import { counted } from '../../model/count.js'
import { isOwnFormat } from '../../model/format.js'
import { LIMITS } from '../../model/limit.js'
import { type AddCommand, example, staleOption } from '../add-command.js'
import { type CommandContext, readDemand, type StaleOption } from '../command-context.js'
import { numberOption } from '../number-option.js'
import { formatId } from './format-version.js'

interface TrendingOptions extends StaleOption {
  readonly category?: string
  readonly days?: string
  readonly limit?: string
}

/** Days whose downloads the registry keeps. */
const DAYS_MAX = 90
const DAYS_DEFAULT = 7
const LIMIT_DEFAULT = 20

/** `ggen-market trending` */
export const trendingCommand: AddCommand = (parent, context) => {
  parent
    .command('trending')
    .description('List the packages with the most downloads in the last days')
    .option('--category <category>', 'Only packages in this category')
    .option('--days <n>', `Number of days that count, up to ${DAYS_MAX} (default: ${DAYS_DEFAULT})`)
    .option('--limit <n>', `Number of packages, up to ${LIMITS.pageEntriesMax} (default: ${LIMIT_DEFAULT})`)
    .addOption(staleOption())
    .addHelpText('after', example('trending', 'trending --category web --days 30'))
    .action((options, command) => trending(context(command), options))
}

async function trending(context: CommandContext, options: TrendingOptions): Promise<void> {
  const days = numberOption(options.days, '--days', DAYS_MAX, DAYS_DEFAULT)
  const request = {
    days,
    pageSize: numberOption(options.limit, '--limit', LIMITS.pageEntriesMax, LIMIT_DEFAULT),
    category: options.category,
    ...readDemand(options),
  }
  const { entries, index } = await context.withClient((client) => client.trending(request))
  const within = days === 1 ? 'today' : `in ${days} days`
  context.output.result(
    { packages: entries.map(({ summary, downloads }) => ({ id: formatId(summary.id), downloads })), index },
    entries.length === 0
      ? [`no downloads ${within}`]
      : entries.map(
          ({ summary, downloads }) =>
            `${displayId(summary.id, isOwnFormat(summary.format))}  ${counted(downloads, 'download')} ${within}`,
        ),
  )
}
