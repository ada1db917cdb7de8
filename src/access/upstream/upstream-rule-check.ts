import validRange from 'semver/ranges/valid.js'
import { managerOf } from '../../format/format.js'
import { MarketplaceError } from '../../model/error.js'
import { isImageName } from '../../model/image-name.js'
import { ruleSpecifiers } from '../../model/pep440-specifier.js'
import { quoted } from '../../model/quoted.js'
import type { UpstreamProtocol } from '../../model/upstream-package.js'
import type { UpstreamRule } from './upstream.js'

const SEMVER_RANGE = {
  isRange: (text: string) => validRange(text, { includePrerelease: true, loose: true }) !== null,
  help: "use one such as '<1.2.3', or several versions such as '1.0.0 || 1.0.1'. For Python versions, add --pypi",
}
const RANGES: Readonly<Record<UpstreamProtocol, typeof SEMVER_RANGE>> = {
  npm: SEMVER_RANGE,
  cargo: SEMVER_RANGE,
  pypi: {
    isRange: (text) => ruleSpecifiers(text) !== undefined,
    help: "use one such as '>=1.2,<2', or several versions such as '1.0 || 1.0.post1'",
  },
  oci: {
    isRange: (text) =>
      text.split('||').every((each) => /^(\*|\w[\w.-]*\*?|sha256:[0-9a-f]{64})$/.test(each.trim())),
    help: "use tags, their start with a star, or digests, such as 'latest || 1.2.* || sha256:…'",
  },
}

/** Returns the protocol in whose syntax a rule names packages and versions. */
export function protocolOfRule(protocol: UpstreamProtocol | undefined, packages: string): UpstreamProtocol {
  return protocol ?? (isImageName(packages) ? 'oci' : managerOf({ name: packages }))
}

/**
 * Refuses a rule that cannot work. A range that nobody can read would hold back everything.
 * @param fields what the caller calls these parts of the rule
 * @throws INVALID_ARGUMENT, INVALID_REQUIREMENT
 */
export function checkUpstreamRule(
  rule: UpstreamRule,
  fields: { readonly protocol: string; readonly versions: string },
): void {
  const { demand, versions } = rule
  const protocol = protocolOfRule(rule.protocol, rule.packages)
  if (protocol === 'oci' && demand.kind !== 'block' && demand.kind !== 'allow')
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: fields.protocol,
      message: 'registries do not say when an image was published, or under which license',
      help: 'use --block or --allow',
    })
  const { isRange, help } = RANGES[protocol]
  if (!versions || isRange(versions)) return
  throw new MarketplaceError({
    reason: 'INVALID_REQUIREMENT',
    field: fields.versions,
    message: `${fields.versions} ${quoted(versions)} is not a range of versions`,
    help,
  })
}
