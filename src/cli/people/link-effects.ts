// Says in words what a link would do.

import type { EarlierRule } from '../../client/link-extension.js'
import type { LinkPlan } from '../../client/namespace-plan.js'
import { counted } from '../../model/count.js'
import { shellWord } from '../../model/quoted.js'
import { formatBytes } from '../../model/size.js'
import { identityLine } from '../access/format-identity.js'

export function effectLines({ namespace, prefixes, gains, hides, isRestricted }: LinkPlan): string[] {
  const lines: string[] = []
  for (const { prefix, packages, hasMorePackages, takenFrom, staysRestricted } of prefixes) {
    if (packages.length > 0)
      lines.push(
        `${prefix} has packages, whose owners stay: ${packages.join(', ')}${hasMorePackages ? ' and more' : ''}`,
      )
    if (takenFrom !== undefined) lines.push(`${prefix} is no longer part of @${takenFrom} afterwards`)
    if (staysRestricted)
      lines.push(
        `${prefix} stays restricted by itself, so roles in @${namespace} give nothing there. To end that afterwards: ggen-market access unrestrict '${prefix}'`,
      )
    else if (isRestricted) lines.push(`${prefix} becomes restricted, as @${namespace} is`)
  }
  if (gains.length > 0 && prefixes.some(({ staysRestricted }) => !staysRestricted))
    lines.push(
      `these roles in @${namespace} then hold in the prefixes too: ${gains.map(({ name, role }) => `${name} (${role})`).join(', ')}`,
    )
  if (hides.length > 0)
    lines.push(`projects install these from an upstream, and can no longer: ${hides.join(', ')}`)
  return lines
}

/** Lists what covers the prefixes only if it is extended. */
export function earlierLines({ namespace, earlier }: LinkPlan): string[] {
  const { prefixes, tokens, jobs, rules } = earlier
  if (prefixes.length === 0) return []
  return [
    `these were made for @${namespace} before it had ${prefixes.join(', ')}:`,
    ...tokens.map(
      ({ keyId, label, account, role }) => `  token ${keyId} ${JSON.stringify(label)} of ${account}, ${role}`,
    ),
    ...jobs.map((job) => `  CI job of ${job.account}: ${identityLine(job)}`),
    ...rules.map(
      (each) => `  retention rule ${each.rule}, which would now purge ${purged(each)} in ${each.prefix}`,
    ),
  ]
}

function purged({ versionCount, sizeBytes = 0 }: EarlierRule): string {
  if (versionCount === undefined) return 'an unknown number of versions'
  return versionCount === 0
    ? 'nothing'
    : `up to ${counted(versionCount, 'version')} (${formatBytes(sizeBytes)})`
}

export function notExtendedLine({ namespace, earlier }: LinkPlan): string {
  const prefixes = earlier.prefixes.map(shellWord).join(' ')
  return `what was made before does not cover the new names. To extend it: ggen-market namespace link ${namespace} ${prefixes} --extend`
}
