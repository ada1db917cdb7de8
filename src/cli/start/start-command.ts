import { rm } from 'node:fs/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { runInForeground, warnOfUnknownVariables } from '../foreground-node.js'
import { DATA_OPTION, type StartOptions } from './start-options.js'

/** Pause between two questions whether the gateway listens. */
const LOOK_MS = 20

/** `ggen-market start` runs a whole registry, and chooses its settings by itself. */
export const startCommand: AddCommand = (parent, context) => {
  parent
    .command('start')
    .description(
      'Run a registry with its web UI, in the foreground. Stop it with Ctrl-C or SIGTERM.\n\n' +
        'The first start makes you its admin. Later starts remember the flags, in ggen-market.toml in the data folder.',
    )
    .option(...DATA_OPTION)
    .option('--port <port>', 'Port for npm, cargo, browsers and this command (default: 7701)')
    .option(
      '--url <url>',
      'Address that people use, such as https://packages.example.org. The registry then listens on the network, and is private',
    )
    .option('--trusted-proxies <list>', 'Addresses of the proxies that end TLS (default: this machine)')
    .option('--host <address>', 'Address at which other nodes reach this machine (default: detected)')
    .option('--upstreams', 'Also proxy and cache npmjs.org, crates.io and pypi.org')
    .option('--join <invitation>', 'Join a cluster. `ggen-market cluster invite` prints the whole command')
    .option('--restore <folder>', 'Begin with this backup; the data folder must be empty')
    .addHelpText(
      'after',
      example('start', 'start --url https://packages.example.org --trusted-proxies 10.0.0.9 --upstreams'),
    )
    .action((options, command) =>
      start(context(command), { ...options, config: command.optsWithGlobals().config }),
    )
}

async function start(context: CommandContext, options: StartOptions): Promise<void> {
  const [{ prepareStart }, { provision }, { greeting }] = await Promise.all([
    import('./start-settings.js'),
    import('./provision.js'),
    import('./greeting.js'),
  ])
  warnOfUnknownVariables(context)
  const plan = await prepareStart(context, options)
  let done: Awaited<ReturnType<typeof provision>> | undefined
  let isTold = false
  await runInForeground(context, plan.config, {
    preloadsGateway: true,
    isMoving: plan.isMoved,
    async onNode(server, signal) {
      done ??= await provision(context, plan, server, signal)
    },
    async onGateway(gateway, signal) {
      while (!signal.aborted && (await gateway.trouble()) !== undefined) await pause(LOOK_MS)
      if (signal.aborted || isTold || done === undefined) return
      isTold = true
      context.output.result(...greeting(plan, done))
      await rm(plan.welcomeFile, { force: true })
    },
  })
}
