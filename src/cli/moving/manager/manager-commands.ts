import { Option } from 'commander'
import { toOldPath } from '../../../access/upstream/old-address-change.js'
import type { ShownOldAddress } from '../../../client/calls/upstream-calls.js'
import { counted } from '../../../model/count.js'
import { type AddCommand, example } from '../../add-command.js'
import type { CommandContext } from '../../command-context.js'

const PRODUCTS = { nexus: 'Nexus 3', artifactory: 'Artifactory', gitea: 'Gitea' } as const
/** Most files are small, so most time is spent waiting for answers. */
const CONCURRENCY_DEFAULT = 32

export type Product = keyof typeof PRODUCTS

export interface ManagerOptions {
  readonly tokenFile?: string
  readonly plan?: string
  readonly savePlan?: string
  readonly dryRun?: true
  readonly yes?: true
  readonly url?: string
  readonly concurrency: string
}

/** `ggen-market import nexus`, `artifactory`, `gitea` and `addresses` */
export const addManagerCommands: AddCommand = (parent, context) => {
  for (const [product, title] of Object.entries(PRODUCTS))
    parent
      .command(product)
      .summary(`Move all of ${title} in, and answer at its addresses`)
      .description(
        `Move all repositories of ${title} in, and answer at their addresses. It prints a plan first, and ends by fetching every file here. Run it again to continue, or to fetch what is new. Needs an admin of both registries.`,
      )
      .argument('<url>', 'Address of its start page')
      .option(
        '--token-file <file>',
        'USER:PASSWORD or a token of an admin there (default: GGEN_MARKET_SOURCE_TOKEN)',
      )
      .option('--dry-run', 'Only print the plan, and change nothing')
      .addOption(
        new Option('--save-plan <file>', 'Write the plan to a new file, and change nothing').conflicts(
          'plan',
        ),
      )
      .option('--plan <file>', 'Follow a saved plan')
      .option('--yes', 'Do not ask')
      .option('--url <url>', 'Address of this registry for the check (default: the one that you use)')
      .option('--concurrency <n>', `Packages moved in parallel (default: ${CONCURRENCY_DEFAULT})`)
      .addHelpText(
        'after',
        `${example(
          `import ${product} https://old.example.org --token-file admin.txt --save-plan plan.json`,
          `import ${product} https://old.example.org --token-file admin.txt --plan plan.json`,
        )}\n\nThe exit code is 0 if no file is missing.`,
      )
      .action(async (url, _, command) => {
        const { importManager } = await import('./import-manager.js')
        const options = { concurrency: String(CONCURRENCY_DEFAULT), ...command.optsWithGlobals() }
        await importManager(context(command), product as Product, url, options)
      })
  parent
    .command('addresses')
    .summary('Show who still uses old addresses')
    .description(
      'List the old addresses that this registry answers at, and who has used them. Needs an admin.',
    )
    .option('--remove <path>', 'Stop answering at this address')
    .addHelpText('after', example('import addresses', 'import addresses --remove /repository/releases'))
    .action(({ remove }, command) =>
      remove ? removeAddress(context(command), remove) : listAddresses(context(command)),
    )
}

async function listAddresses(context: CommandContext): Promise<void> {
  const addresses = await context.withCluster((client) => client.upstreams.oldAddresses())
  const used = addresses.filter(({ users }) => users.length > 0).length
  context.output.result({ addresses }, [
    ...addresses.flatMap(({ path, format, folder, users }) => [
      `${path}  ${format}${folder && `:${folder}/`}${users.length === 0 ? '  not used' : ''}`,
      ...users.map((user) => `  ${user.lastDay}  ${userText(user)}`),
    ]),
    `${counted(addresses.length, 'old address', 'old addresses')}, ${used} used`,
  ])
}

function userText({ account, keyId, label }: ShownOldAddress['users'][number]): string {
  const details = [label, keyId && `key ${keyId}`].filter(Boolean)
  return `${account || 'anonymous'}${details.length === 0 ? '' : ` (${details.join(', ')})`}`
}

async function removeAddress(context: CommandContext, text: string): Promise<void> {
  const path = toOldPath(text.replace(/\/+$/, ''), '--remove')
  const { changed, index } = await context.changeAccess({ action: 'removeOldAddress', path })
  context.output.result({ path, changed, index }, [
    changed ? `${path} answers no more` : `${path} is no old address`,
  ])
}
