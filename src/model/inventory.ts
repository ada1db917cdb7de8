import type { Severity } from './advisory.js'

// The answers of InventoryService. inventory_service.proto explains their fields.

export interface Vulnerability {
  readonly id: string
  readonly cves: readonly string[]
  readonly severity: Severity | ''
  readonly title: string
  readonly url: string
  readonly component: string
  readonly version: string
  readonly fixedVersion: string
  readonly acceptedReason: string
  readonly acceptedBy: string
  readonly acceptedUntilMs: number
}

export interface Downloader {
  readonly account: string
  readonly keyId: string
  readonly label: string
  readonly days: readonly string[]
}

export interface AffectedVersion {
  readonly package: string
  readonly version: string
  readonly tags: readonly string[]
  readonly source: 'hosted' | 'cached' | 'evicted'
  readonly matches: readonly Vulnerability[]
  readonly downloaders: readonly Downloader[]
  readonly moreDownloaders: number
}

export interface AffectedPage {
  readonly index: number
  readonly affected: readonly AffectedVersion[]
  readonly total: number
  readonly unscannedImages: number
  readonly pendingRepositories: number
  readonly historySince: string
}

export interface ImageStatus {
  readonly repository: string
  readonly digest: string
  readonly tags: readonly string[]
  readonly isCached: boolean
  readonly refusal: string
}

export interface ImageReport {
  readonly digest: string
  readonly isScanned: boolean
  readonly isFromScanner: boolean
  readonly problems: readonly string[]
  readonly components: number
  readonly uncheckedComponents: number
  readonly uncheckedKinds: readonly string[]
  readonly vulnerabilities: readonly Vulnerability[]
  readonly counts: Readonly<Record<string, number>>
  readonly signature: '' | 'unverified' | 'verified'
}

/** Says what is known of an image in one line. An image without an SBOM is never called clean. */
export function describeReport(report: ImageReport): string {
  const { isScanned, problems, components, uncheckedComponents, uncheckedKinds, counts } = report
  if (!isScanned) return ['not scanned', ...problems].join(': ')
  const found = ['critical', 'high', 'moderate', 'low', 'accepted'].flatMap((kind) =>
    counts[kind] ? [`${counts[kind]} ${kind}`] : [],
  )
  const checked = components - uncheckedComponents
  return [
    `${found.join(', ') || 'no known vulnerability'} in ${checked} checked component${checked === 1 ? '' : 's'}`,
    ...(uncheckedComponents === 0
      ? []
      : [`no advisories for ${uncheckedComponents} more (${uncheckedKinds.join(', ')})`]),
    ...problems,
  ].join('; ')
}

/** Names an image by its first tag or by its digest, and a version as `FORMAT:NAME@VERSION`. */
export function affectedName({
  package: name,
  version,
  tags,
}: Pick<AffectedVersion, 'package' | 'version' | 'tags'>): string {
  return tags[0] === undefined ? `${name}@${version}` : `${name}:${tags[0]}`
}

export function describeDownloader({ account, keyId, label }: Downloader): string {
  const how = [label, keyId && `key ${keyId}`].filter((part) => part !== '').join(', ')
  if (account === '') return how || 'anonymous'
  return `${account} (${how})`
}

/** Lists the latest days, and counts the others. */
export function describeDays({ days }: Downloader): string {
  const shown = days.slice(0, 3).join(', ')
  return days.length > 3 ? `${shown} and ${days.length - 3} more since ${days.at(-1)}` : shown
}

/** Empty unless an owner has accepted it. */
export function describeAcceptance({ acceptedReason, acceptedBy, acceptedUntilMs }: Vulnerability): string {
  if (acceptedUntilMs === 0) return ''
  return `accepted by ${acceptedBy} until ${new Date(acceptedUntilMs).toISOString().slice(0, 10)}: ${acceptedReason}`
}
