import type { CacheLimit, UpstreamDemand } from '../access/upstream.js'
import { assertNever } from '../model/assert.js'
import { counted } from '../model/count.js'
import { formatBytes } from '../model/size.js'
import type { Amount, CacheUsage } from '../model/upstream-package.js'
import type { ShownUpstreamRule } from './calls/upstream-calls.js'

/** Describes a rule: `versions of * must be at least 3 days old`. */
export function ruleText({ protocol, packages, versions, demand, comment }: ShownUpstreamRule): string {
  const which = `${versions === undefined ? 'versions' : `versions ${versions}`} of ${packages}`
  const where = protocol === undefined ? '' : ` from ${protocol} registries`
  return `${which}${where} ${demandText(demand)}${comment === undefined ? '' : ` (${comment})`}`
}

/** The same, after its name. */
export function ruleLine(rule: ShownUpstreamRule): string {
  return `${rule.name}: ${ruleText(rule)}`
}

export function demandText(demand: UpstreamDemand): string {
  switch (demand.kind) {
    case 'minimumAge':
      return `must be at least ${counted(demand.days, 'day')} old`
    case 'licenses':
      return `must have the license ${demand.licenses.join(' or ')}`
    case 'block':
      return 'are blocked'
    case 'allow':
      return 'are let through'
    default:
      return assertNever(demand, 'demand')
  }
}

export function amountText({ versions, bytes }: Amount): string {
  return `${counted(versions, 'version')}, ${formatBytes(bytes)}`
}

export function totalOf(usage: readonly CacheUsage[], part: 'cached' | 'evictable'): Amount {
  return {
    versions: usage.reduce((sum, each) => sum + each[part].versions, 0),
    bytes: usage.reduce((sum, each) => sum + each[part].bytes, 0),
  }
}

export function limitText({ sizeBytesMax, unusedDaysMax }: CacheLimit): string {
  const limits = [
    ...(sizeBytesMax === undefined ? [] : [formatBytes(sizeBytesMax)]),
    ...(unusedDaysMax === undefined ? [] : [`${counted(unusedDaysMax, 'day')} without use`]),
  ]
  return limits.join(', ') || 'none, so nothing is evicted'
}
