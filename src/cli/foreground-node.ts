import type { ServerConfig } from '../config/server-config.js'
import { unknownVariables } from '../config/unknown-variable.js'
import { hasReason } from '../model/error.js'
import { StandardOutput } from '../runtime/standard-output.js'
import { letYoungGenerationGrow } from '../runtime/v8-tuning.js'
import type { RunningServer } from '../server.js'
import type { CommandContext } from './command-context.js'
import { endSignals, endSoon } from './end-signal.js'
import { GatewayProcess } from './gateway-process.js'
import { keepMemoryLow } from './start/memory-upkeep.js'

/** What a command does while its node starts. A node that is healed or restored starts again. */
export interface StartSteps {
  /** The node serves. Its gateway starts afterwards. */
  onNode(server: RunningServer, signal: AbortSignal): Promise<void>
  /** The gateway was started, and may not listen yet. */
  onGateway?(gateway: Pick<GatewayProcess, 'trouble'>, signal: AbortSignal): Promise<void>
  /** Whether the gateway loads while the node starts, which is quicker. */
  readonly preloadsGateway?: boolean
  /** See `ServerParts`. */
  readonly isMoving?: boolean
}

export function warnOfUnknownVariables({ shell, output }: CommandContext): void {
  for (const { name, nearest } of unknownVariables(shell.env)) {
    const hint =
      nearest === undefined ? '`ggen-market config` lists all variables' : `did you mean ${nearest}?`
    output.note(`warning: unknown variable ${name}: ${hint}`)
  }
}

/** Runs a node and its gateway until a signal stops them. */
export async function runInForeground(
  context: CommandContext,
  config: ServerConfig,
  steps: StartSteps,
): Promise<void> {
  const { env, stderr } = context.shell
  // The node keeps serving if nothing reads its log, or the log cannot be written.
  if (stderr === process.stderr) StandardOutput.takeOver()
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
      let server: RunningServer | undefined
      try {
        if (steps.preloadsGateway) await beside?.preload()
        const { runServer } = await import('../server.js')
        server = await runServer(config, {
          ...(beside && { gatewayTrouble: () => beside.trouble() }),
          signal: asked.signal,
          ownsProcess: true,
          onWaiting: note,
          onReopen: reopen,
          isMoving: steps.isMoving === true,
          ...(build !== undefined && { build }),
        })
        await Promise.race([steps.onNode(server, asked.signal), stopped])
        if (beside !== undefined && !asked.signal.aborted) {
          await beside.start(server)
          await steps.onGateway?.(beside, asked.signal)
        }
        letYoungGenerationGrow()
        using _memory = keepMemoryLow()
        await Promise.race([stopped, reopening])
      } finally {
        // A node that is reopened answers no call meanwhile, so no transfer could finish.
        await beside?.stop(asked.signal.aborted ? config.stop.drainMs : 0)
        await server?.stop()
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
