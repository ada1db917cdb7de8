import type { Command } from 'commander'
import { REQUIRABLE } from '../../access/publish-rules.js'
import { NEVER, OFF } from '../../client/typed-policy.js'

/** Adds one option for each rule. */
export function withPolicyOptions(command: Command): Command {
  return command
    .option('--licenses <list>', `Licenses that new versions can have: MIT,Apache-2.0, or ${OFF}`)
    .option('--names <list>', `Names that new packages can have, without namespace: 'web-*,kit', or ${OFF}`)
    .option('--require <list>', `What new versions must have, or ${OFF}: ${REQUIRABLE.join(', ')}`)
    .option(
      '--min-dependency-age <days>',
      `For each dependency, a version of this age must fit: 3d, or ${OFF}`,
    )
    .option('--signers <n>', 'How many people must sign each new version: 1 or 2; needs an admin')
    .option(
      '--purge-prereleases <days>',
      `Purge pre-releases that nothing needs after this time: 90d, or ${NEVER}`,
    )
}
