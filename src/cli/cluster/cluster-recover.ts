import { resolve } from 'node:path'
import type { Survey } from '../../disaster/survivor.js'
import { MarketplaceError } from '../../model/error.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { LOG_REFUSED, TOKENS_SUSPENDED } from './restore-notes.js'

interface RecoverOptions {
  readonly data: string
  readonly iLostTheOthers?: boolean
  readonly yes?: boolean
}

const NOTHING = 'it is already the only member: nothing to recover'

/**
 * `ggen-market cluster recover --data DIR` shows the content of a survivor's data folder. With `--i-lost-the-others` it makes the
 * survivor the only member, in a new history.
 */
export const clusterRecoverCommand: AddCommand = (parent, context) => {
  parent
    .command('recover')
    .summary('Continue with one node after losing the majority')
    .description(
      'Show the content of the data folder of a stopped node. If a majority of the members is lost permanently, ' +
        '--i-lost-the-others lets you continue with this node alone.',
    )
    .requiredOption('--data <folder>', 'Data folder of the node')
    .option('--i-lost-the-others', 'Make this node the only member; data that only the others had is lost')
    .option('--yes', 'Do not ask for confirmation')
    .addHelpText(
      'after',
      example('cluster recover --data ./data', 'cluster recover --data ./data --i-lost-the-others'),
    )
    .action((options, command) => clusterRecover(context(command), options))
}

async function clusterRecover(context: CommandContext, options: RecoverOptions): Promise<void> {
  const { drawHistoryId, Survivor } = await import('../../disaster/survivor.js')
  const { output, shell } = context
  const path = resolve(shell.workFolder, options.data)
  await using survivor = await Survivor.open(path)
  const { survey } = survivor
  if (survivor.isAlone) {
    output.result({ ...shown(survey), recovered: false }, [...describe(survey), NOTHING])
    return
  }
  if (options.iLostTheOthers !== true) {
    output.result({ ...shown(survey), recovered: false }, [
      ...describe(survey),
      '',
      'Nothing was changed. If a majority of the members is lost permanently, run this command for every survivor. Choose the one with',
      'the highest last term and, among equals, the highest last index. Run there:',
      `  ggen-market cluster recover --data ${options.data} --i-lost-the-others`,
    ])
    return
  }
  if (options.yes !== true) await confirm(context, survey)
  const historyId = drawHistoryId()
  await survivor.recoverAlone(historyId)
  output.result({ ...shown(survey), recovered: true, formerHistoryId: survey.historyId, historyId }, [
    `${survey.nodeId} is now the only member of the cluster, in history ${historyId}.`,
    'Start it as before. It refuses the old data of the other members: if you find one again, move its data folder away and let it',
    'join as a new node. `ggen-market cluster invite` prints the command for that.',
    TOKENS_SUSPENDED,
    LOG_REFUSED,
  ])
}

async function confirm({ output, shell }: CommandContext, survey: Survey): Promise<void> {
  if (shell.ask === undefined) {
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: '--yes',
      message: 'cannot ask for confirmation without a terminal',
      help: 'run the command without --i-lost-the-others to see what the node has, then with --i-lost-the-others --yes',
    })
  }
  for (const line of describe(survey)) output.note(line)
  const answer = await shell.ask(`Type ${survey.nodeId} to make it the only member, anything else to stop: `)
  if (answer.trim() === survey.nodeId) return
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    message: 'not confirmed: nothing was changed',
    help: `type the id of the node, ${survey.nodeId}, to confirm`,
  })
}

function describe(survey: Survey): string[] {
  const { nodeId, members, lastTerm, lastIndex, committedIndex, appliedIndex, packages, versions } = survey
  const { count, first } = survey.blobsMissing
  const others = members.filter((id) => id !== nodeId)
  return [
    `${nodeId} of cluster ${survey.clusterId}, history ${survey.historyId}`,
    `members according to its log: ${members.join(', ')}`,
    `last log entry: term ${lastTerm}, index ${lastIndex}; committed up to at least ${committedIndex}, applied up to ${appliedIndex}`,
    `${packages} packages, ${versions} versions; ${count === 0 ? 'no package file is missing' : `${count} package files are missing here: ${first.join(', ')}${count > first.length ? ', …' : ''}`}`,
    ...(others.length === 0
      ? []
      : [
          `lost without ${others.join(' and ')}: writes that they acknowledged after index ${lastIndex}, and package files that only they have`,
        ]),
  ]
}

function shown(survey: Survey): Record<string, unknown> {
  return { ...survey, blobsMissing: survey.blobsMissing.count, blobsMissingFirst: survey.blobsMissing.first }
}
