import type { ServerConfig } from '../../config/server-config.js'
import { SERVE_FLAGS } from '../../config/server-settings.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { EXIT, ToldInResult } from '../exit-code.js'
import { findServerConfig, type ServeOptions, settingOption } from '../server-options.js'
import { exitCodeOfFindings, type Finding } from './finding.js'
import { findingLines } from './finding-lines.js'
import { localAddress } from './node-here.js'

/** `ggen-market doctor` checks a machine, a node and its cluster, and says what to mend. It changes nothing. */
export const doctorCommand: AddCommand = (parent, context) => {
  const added = parent
    .command('doctor')
    .description(
      'Check this machine, its node and the cluster, and say how to fix problems. It changes nothing.\n\n' +
        'With the settings of a node, it checks the machine: before the first start, or while the node runs.\n' +
        'With --endpoint alone, it checks the cluster from anywhere.',
    )
    .addHelpText(
      'after',
      `${example('doctor --config /etc/ggen-market/ggen-market.toml', 'doctor --endpoint 10.0.0.1:7401 --json')}

Exit codes:
  0  no problem, though there may be warnings
  5  the only problem is that nodes do not answer
  6  there are other problems`,
    )
    .action((options, command) =>
      doctor(context(command), { ...options, config: command.optsWithGlobals().config }),
    )
  for (const flag of Object.keys(SERVE_FLAGS) as (keyof typeof SERVE_FLAGS)[])
    added.addOption(settingOption(flag))
}

async function doctor(context: CommandContext, options: ServeOptions): Promise<void> {
  const { checkCluster } = await import('./cluster-check.js')
  const { checkMachine, isFolderUsed } = await import('./machine-check.js')
  const config = findServerConfig(context, options)
  const endpoints = config === undefined || context.hasCluster ? context.endpoints() : addressesOf(config)
  const isNew = config !== undefined && !context.hasCluster && !isFolderUsed(config)
  const findings: readonly Finding[] = [
    ...(config === undefined ? [] : await checkMachine(config, context.shell.env)),
    ...(await checkCluster(context, endpoints, isNew)),
  ]
  const count = (level: Finding['level']) => findings.filter((finding) => finding.level === level).length
  const exitCode = exitCodeOfFindings(findings)
  context.output.result(
    { ok: exitCode === EXIT.ok, problems: count('problem'), warnings: count('warning'), findings },
    findingLines(findings),
  )
  if (exitCode !== EXIT.ok) throw new ToldInResult(exitCode)
}

/** Returns the client addresses in the settings of a node: its own, those of the founders, and those of the cluster that it joins. */
function addressesOf({ listen, members, join }: ServerConfig): readonly string[] {
  return [
    ...new Set([localAddress(listen.client), ...members.map(({ clientAddress }) => clientAddress), ...join]),
  ]
}
