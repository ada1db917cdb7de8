import { SERVE_FLAGS } from '../config/server-settings.js'
import { unknownVariables } from '../config/unknown-variable.js'
import { hasReason } from '../model/error.js'
import { StandardOutput } from '../runtime/standard-output.js'
import { type AddCommand, example } from './add-command.js'
import type { CommandContext } from './command-context.js'
import { endSignals, endSoon } from './end-signal.js'
import { GatewayProcess } from './gateway-process.js'
import { type ServeOptions, serverConfigOf, settingOption } from './server-options.js'

/** `ggen-market serve` runs one node until a signal stops it. */
export const serveCommand: AddCommand = (parent, context) => {
  const added = parent
    .command('serve')
    .description('Run one node of a cluster in the foreground. Stop it with Ctrl-C or SIGTERM.')
    .addHelpText(
      'after',
      example(
        'serve --node-id node-1 --data ./data --cluster-token "our cluster" \\\n' +
          '      --member node-1=127.0.0.1:7501,127.0.0.1:7401 --member node-2=…',
        'serve --node-id node-4 --data ./data --join 10.0.0.1:7401,10.0.0.2:7401 \\\n' +
          '      --listen 10.0.0.4:7401 --peer-listen 10.0.0.4:7501',
      ),
    )
    .action((options, command) =>
      serve(context(command), { ...options, config: command.optsWithGlobals().config }),
    )
  for (const flag of Object.keys(SERVE_FLAGS) as (keyof typeof SERVE_FLAGS)[])
    added.addOption(settingOption(flag))
}

async function serve(context: CommandContext, options: ServeOptions): Promise<void> {
  const { runServer } = await import('../server.js')
  const { env, stderr } = context.shell
  // The node keeps serving if nothing reads its log, or the log cannot be written.
  if (stderr === process.stderr) StandardOutput.takeOver()
  for (const { name, nearest } of unknownVariables(env)) {
    const hint =
      nearest === undefined ? '`ggen-market config` lists all variables' : `did you mean ${nearest}?`
    context.output.note(`warning: unknown variable ${name}: ${hint}`)
  }
  const config = serverConfigOf(context, options)
  const asked = new AbortController()
  const stopped = new Promise<void>((resolve) => {
    asked.signal.addEventListener('abort', () => resolve())
  })
  const stop = () => asked.abort()
  const signals = endSignals(env)
  for (const [signal] of signals) process.on(signal, stop)
  try {
    const build = env.GGEN_MARKET_BUILD
    while (!asked.signal.aborted) {
      let reopen = () => {}
      const reopening = new Promise<void>((resolve) => {
        reopen = resolve
      })
      const { gateway } = config
      const note = (text: string) => context.output.note(text)
      const beside = gateway && new GatewayProcess({ config, gateway, env, note })
      const server = await runServer(config, {
        ...(beside && { gatewayTrouble: () => beside.trouble() }),
        signal: asked.signal,
        ownsProcess: true,
        onWaiting: note,
        onReopen: reopen,
        ...(build !== undefined && { build }),
      })
      context.output.note(
        `${server.nodeId} serves clients on ${server.client}, ${server.peer && `peers on ${server.peer}, `}HTTP on ${server.http}`,
      )
      try {
        await beside?.start(server)
        await Promise.race([stopped, reopening])
      } finally {
        // A node that is reopened answers no call meanwhile, so no transfer could finish.
        await beside?.stop(asked.signal.aborted ? config.stop.drainMs : 0)
        await server.stop()
      }
    }
  } catch (error) {
    // The node was stopped while it was starting.
    if (!hasReason(error, 'SHUTTING_DOWN')) throw error
  } finally {
    for (const [signal] of signals) process.off(signal, stop)
    if (stderr === process.stderr) endSoon()
  }
}
