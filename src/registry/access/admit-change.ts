import { readAcceptedChange } from '../../access/signed-change.js'
import { checkUpstreamRule } from '../../access/upstream-rule-check.js'
import { checkLicenseId } from '../../archive/license-id.js'
import { quietly } from '../../model/quietly.js'

/**
 * Checks the values of a signed change before it is proposed. Apply cannot do that: the verdict depends on lists and parsers that differ
 * between releases. A text that cannot be read passes, and apply refuses it.
 * @throws INVALID_ARGUMENT, INVALID_REQUIREMENT
 */
export function admitChange(text: string): void {
  const change = quietly(() => readAcceptedChange(text))
  if (change?.action === 'setPolicy') checkLicenses(change.licenses ?? [])
  if (change?.action !== 'setUpstreamRule') return
  checkUpstreamRule(change, { protocol: 'arguments.protocol', versions: 'arguments.versions' })
  if (change.demand.kind === 'licenses') checkLicenses(change.demand.licenses)
}

function checkLicenses(licenses: readonly string[]): void {
  for (const license of licenses) checkLicenseId(license, 'arguments.licenses')
}
