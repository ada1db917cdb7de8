import { SEVERITIES, type Severity } from '../model/advisory.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { quoted } from '../model/quoted.js'
import type { Received } from './message.js'

/** @throws INVALID_ARGUMENT */
export function pullRulesFromMessage({ signedBy, scanned, severityMax }: Received<'PullRules'>) {
  const severity = (['', ...SEVERITIES] satisfies (Severity | '')[]).find((each) => each === severityMax)
  if (severity === undefined)
    throw invalid(
      'rules.severity_max',
      `there is no severity ${quoted(severityMax)}`,
      `use one of ${SEVERITIES.join(', ')}`,
    )
  if (signedBy.length > LIMITS.pullKeysMax)
    throw invalid(
      'rules.signed_by',
      `the rules name ${signedBy.length} keys`,
      `name at most ${LIMITS.pullKeysMax}`,
    )
  return { signedBy, scanned, severityMax: severity }
}

function invalid(field: string, message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field, message, help })
}
