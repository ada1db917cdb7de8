import validRange from 'semver/ranges/valid.js'
import {
  type CacheLimit,
  type NamePattern,
  toArchiveOrigins,
  toNamePattern,
  toUpstreamName,
  toUpstreamUrl,
  type Upstream,
  type UpstreamDemand,
  type UpstreamRule,
} from '../access/upstream.js'
import { FORMATS, managerOf } from '../format/format.js'
import { withoutCredentials } from '../model/address.js'
import { parseByteSize } from '../model/byte-size.js'
import { MarketplaceError } from '../model/error.js'
import { quoted } from '../model/quoted.js'
import { typedNamespace } from '../model/typed-namespace.js'
import { checkedLicense } from './typed-policy.js'

/** An upstream as people type it into a command or a form. */
export interface UpstreamOptions {
  readonly cargo?: boolean
  readonly packages: string
  readonly privateNetwork?: boolean
  readonly archiveHost?: string | undefined
}

/** The same for a rule. */
export interface RuleOptions {
  readonly packages: string
  readonly versions?: string | undefined
  readonly minAge?: string
  readonly licenses?: string
  readonly block?: boolean
  readonly allow?: boolean
  readonly comment?: string | undefined
  readonly npm?: boolean
  readonly cargo?: boolean
}

/** @throws INVALID_NAME, INVALID_ARGUMENT, LIMIT_EXCEEDED */
export function readUpstream(name: string, url: string, options: UpstreamOptions): Upstream {
  const mayBePrivate = options.privateNetwork === true
  return {
    upstream: toUpstreamName(name, 'NAME'),
    protocol: options.cargo === true ? 'cargo' : 'npm',
    url: toUpstreamUrl(addressIn(url), mayBePrivate, 'URL'),
    packages: options.packages.split(',').map((each) => parsePatternArgument(each.trim(), '--packages')),
    mayBePrivate,
    ...(options.archiveHost !== undefined && {
      archiveOrigins: toArchiveOrigins(options.archiveHost.split(',').map(originIn), '--archive-host'),
    }),
  }
}

/** Returns the secret that nodes send: the token, or with a user the header for a password (RFC 7617 §2). */
export function upstreamTokenOf(text: string, user: string | undefined): string {
  if (user === undefined) return text
  const bytes = new TextEncoder().encode(`${user}:${text}`)
  return `Basic ${btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''))}`
}

/** Whether apply accepts it: a token, perhaps after its scheme. */
export function isUpstreamToken(token: string): boolean {
  return /^([A-Za-z-]{1,32} )?[!-~]{1,4096}$/.test(token)
}

/** @throws INVALID_NAME, INVALID_ARGUMENT, INVALID_REQUIREMENT */
export function readUpstreamRule(name: string, options: RuleOptions): UpstreamRule {
  return {
    rule: toUpstreamName(name, 'NAME'),
    protocol: protocolOf(options),
    packages: parsePatternArgument(options.packages, '--packages'),
    versions: options.versions && checkedRange(options.versions),
    demand: demandOf(options),
    comment: options.comment,
  }
}

/** Returns the limits that were typed; `none` becomes undefined. @throws INVALID_ARGUMENT */
export function readCacheLimit({
  maxSize,
  maxUnused,
}: {
  readonly maxSize?: string
  readonly maxUnused?: string
}): CacheLimit {
  return {
    ...(maxSize !== undefined && { sizeBytesMax: maxSize === 'none' ? undefined : sizeOf(maxSize) }),
    ...(maxUnused !== undefined && {
      unusedDaysMax: maxUnused === 'none' ? undefined : daysOf(maxUnused, '--max-unused'),
    }),
  }
}

/** Reads names of an upstream that the user typed. Every spelling of a namespace becomes `@acme/*`. @throws INVALID_NAME */
export function parsePatternArgument(text: string, field: string): NamePattern {
  const namespace = typedNamespace(text)
  // Patterns name crates without their namespace, so `crates/` would silently match none of them.
  const isScope =
    namespace !== undefined && (FORMATS[managerOf({ namespace })].hasScopes || text.startsWith('@'))
  return toNamePattern(isScope ? `@${namespace}/*` : text, field)
}

/** Returns the address of an upstream as it is signed. @throws INVALID_ARGUMENT if it has a password, since signed texts are public */
export function addressIn(given: string): string {
  if (!/:\/\/[^/]*@/.test(given)) return given.replace(/^sparse\+/, '').replace(/\/+$/, '')
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'URL',
    message: `${withoutCredentials(given)} has a name or a password, which every reader would see`,
    help: 'write the password into a file, and use --user NAME --token-file FILE',
  })
}

/** Returns the origin of an address; a bare host stands for HTTPS. Returns other texts as they are. */
export function originIn(given: string): string {
  const text = given.trim()
  const address = text.includes('://') ? text : `https://${text}`
  return URL.canParse(address) && /^https?:/i.test(address) ? new URL(address).origin : text
}

function protocolOf({ npm, cargo }: RuleOptions): 'npm' | 'cargo' | undefined {
  if (npm === cargo) return undefined
  return npm === true ? 'npm' : 'cargo'
}

/** @throws INVALID_ARGUMENT unless there is exactly one */
function demandOf({ minAge, licenses, block, allow }: RuleOptions): UpstreamDemand {
  const demands: UpstreamDemand[] = [
    ...(minAge === undefined ? [] : [{ kind: 'minimumAge', days: daysOf(minAge, '--min-age') } as const]),
    ...(licenses === undefined
      ? []
      : [{ kind: 'licenses', licenses: licenses.split(',').map(checkedLicense) } as const]),
    ...(block === true ? [{ kind: 'block' } as const] : []),
    ...(allow === true ? [{ kind: 'allow' } as const] : []),
  ]
  const [demand] = demands
  if (demand !== undefined && demands.length === 1) return demand
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--min-age',
    message: `the rule has ${demands.length === 0 ? 'no demand' : `${demands.length} demands`}`,
    help: 'use one of --min-age, --licenses, --block and --allow',
  })
}

/** A range that nobody can read would hold back everything. @throws INVALID_REQUIREMENT */
function checkedRange(text: string): string {
  if (validRange(text, { includePrerelease: true, loose: true }) !== null) return text
  throw new MarketplaceError({
    reason: 'INVALID_REQUIREMENT',
    field: '--versions',
    message: `--versions ${quoted(text)} is not a range of versions`,
    help: "use one such as '<1.2.3', or several versions such as '1.0.0 || 1.0.1'",
  })
}

/** Reads `3d`. @throws INVALID_ARGUMENT */
function daysOf(text: string, field: string): number {
  const days = Number(/^(\d{1,4})d?$/.exec(text)?.[1] ?? 0)
  if (days > 0) return days
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `${field} ${JSON.stringify(text.slice(0, 40))} is not 1 to 9999 days`,
    help: 'use a number of days, such as 3d',
  })
}

/** @throws INVALID_ARGUMENT */
function sizeOf(text: string): number {
  const bytes = parseByteSize(text, '--max-size')
  if (bytes > 0) return bytes
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--max-size',
    message: `--max-size ${text} would empty the cache`,
    help: 'use a size such as 50GiB, or `none` for no limit',
  })
}
