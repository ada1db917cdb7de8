import { type AddCommand, example } from '../add-command.js'
import { clusterBackupCommand } from './cluster-backup.js'
import { clusterCertificatesCommand } from './cluster-certificates.js'
import { clusterHealCommand } from './cluster-heal.js'
import { clusterInviteCommand } from './cluster-invite.js'
import {
  clusterAddCommand,
  clusterPromoteCommand,
  clusterRemoveCommand,
  clusterTransferCommand,
} from './cluster-members.js'
import { clusterQuotaCommand } from './cluster-quota.js'
import { clusterRecoverCommand } from './cluster-recover.js'
import { clusterRestoreCommand } from './cluster-restore.js'
import { clusterReplaceCommand, clusterScaleCommand } from './cluster-scale.js'
import { clusterSnapshotCommand } from './cluster-snapshot.js'
import { clusterStatusCommand } from './cluster-status.js'
import { clusterUsageCommand } from './cluster-usage.js'
import { clusterVerifyCommand } from './cluster-verify.js'

/** The commands in the order of the help. */
const COMMANDS: readonly AddCommand[] = [
  clusterStatusCommand,
  clusterInviteCommand,
  clusterAddCommand,
  clusterPromoteCommand,
  clusterRemoveCommand,
  clusterScaleCommand,
  clusterReplaceCommand,
  clusterTransferCommand,
  clusterUsageCommand,
  clusterQuotaCommand,
  clusterVerifyCommand,
  clusterHealCommand,
  clusterSnapshotCommand,
  clusterBackupCommand,
  clusterRestoreCommand,
  clusterRecoverCommand,
  clusterCertificatesCommand,
]

const EXIT_CODES = `
Exit codes (\`ggen-market --help\` lists the others):
  4  the change was refused; \`scale\` and \`replace\` name the steps made before
  5  no answer, no majority, or \`verify\` could not compare all members
  6  \`verify\` or \`backup --check\` found damage`

/** `ggen-market cluster …` */
export const clusterCommand: AddCommand = (parent, context) => {
  const cluster = parent
    .command('cluster')
    .description(
      'Manage the nodes of a cluster.\n\n' +
        'A member is a voter or a learner. Both receive all data, but only voters decide about writes.',
    )
    .addHelpText(
      'after',
      `${example('cluster status', 'cluster verify --json', 'help cluster promote')}\n${EXIT_CODES}`,
    )
  for (const add of COMMANDS) add(cluster, context)
}
