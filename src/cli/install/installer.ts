import type { VersionToProve } from '../../client/calls/log-calls.js'
import { type InstallRequest, install, type Outcome } from '../../install/install.js'
import type { Installation } from '../../install/installation.js'
import type { Reporter } from '../../install/reporter.js'
import type { CommandContext } from '../command-context.js'
import { followLog } from '../log/followed-log.js'
import type { Output } from '../output.js'
import { noteResemblance } from '../packages/resemblance.js'
import { startProgress } from '../progress.js'

/** Installs packages for a command, with progress bars and notes on standard error. */
export async function installFor(
  context: CommandContext,
  place: Installation,
  request: InstallRequest,
): Promise<Outcome> {
  const trustedRoots = await context.trustedRoots.read()
  return context.withClient((client) => {
    const prove = async (versions: readonly VersionToProve[]) => {
      await followLog(context, client, (log, known) => log.prove(versions, known))
    }
    return install(client, place, { trustedRoots, prove, ...request }, reporterTo(context.output))
  })
}

function reporterTo(output: Output): Reporter {
  return {
    fetching: (name, sizeBytes) => startProgress(output, name, sizeBytes, 'bytes'),
    note: (line) => output.note(line),
    resembles: (ref, others) => noteResemblance(output, ref, others),
  }
}
