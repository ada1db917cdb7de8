import { FORMAT_IDS } from '../model/format.js'
import { logTimeOf } from '../model/metadata.js'
import { isPath } from '../model/name-prefix.js'
import type { PackageSummary, VersionSummary } from '../model/summary.js'
import { type Received, type Sent, textOrAbsent } from './message.js'
import { registeredFromMessage } from './metadata-message.js'
import {
  contentHashFromMessage,
  contentHashToMessage,
  packageIdFromMessage,
  packageIdToMessage,
} from './package-id-message.js'

export function versionSummaryToMessage(summary: VersionSummary): Sent<'VersionSummary'> {
  return {
    id: packageIdToMessage(summary.id),
    contentHash: summary.contentHash === undefined ? null : contentHashToMessage(summary.contentHash),
    sizeBytes: summary.sizeBytes,
    publishedAtMs: summary.publishedAtMs,
    registeredAtMs: logTimeOf(summary),
    publishedIndex: summary.publishedIndex,
    yanked: summary.yanked,
    yankReason: summary.yankReason ?? '',
    format: summary.format ?? '',
    deprecated: summary.deprecated ?? '',
  }
}

/** @throws INVALID_ARGUMENT and other reasons, if the server sent something that this build does not understand */
export function versionSummaryFromMessage(message: Received<'VersionSummary'>): VersionSummary {
  return {
    id: packageIdFromMessage(message.id, 'version.id'),
    contentHash: hashOrAbsent(message.contentHash, 'version.content_hash'),
    sizeBytes: message.sizeBytes,
    publishedAtMs: message.publishedAtMs,
    ...registeredFromMessage(message),
    publishedIndex: message.publishedIndex,
    yanked: message.yanked,
    yankReason: textOrAbsent(message.yankReason),
    ...formatIn(message),
    deprecated: textOrAbsent(message.deprecated),
  }
}

export function packageSummaryToMessage(summary: PackageSummary): Sent<'PackageSummary'> {
  return {
    id: packageIdToMessage(summary.id),
    kind: summary.kind,
    description: summary.description ?? '',
    license: summary.license ?? '',
    keywords: [...summary.keywords],
    format: summary.format ?? '',
    downloads: summary.downloads ?? 0,
    sizeBytes: summary.sizeBytes ?? 0,
    publishedAtMs: summary.publishedAtMs,
    contentHash: summary.contentHash === undefined ? null : contentHashToMessage(summary.contentHash),
    yanked: summary.yanked,
    deprecated: summary.deprecated ?? '',
  }
}

/** @throws INVALID_ARGUMENT and other reasons, if the server sent something that this build does not understand */
export function packageSummaryFromMessage(message: Received<'PackageSummary'>): PackageSummary {
  const id = packageIdFromMessage(message.id, 'package.id')
  return {
    id,
    ...(isPath(id) && { sizeBytes: message.sizeBytes }),
    kind: message.kind,
    description: textOrAbsent(message.description),
    license: textOrAbsent(message.license),
    keywords: message.keywords,
    ...formatIn(message),
    ...(message.downloads > 0 && { downloads: message.downloads }),
    publishedAtMs: message.publishedAtMs,
    contentHash: hashOrAbsent(message.contentHash, 'package.content_hash'),
    yanked: message.yanked,
    deprecated: textOrAbsent(message.deprecated),
  }
}

/** A format of a later release counts as absent. */
function formatIn(message: { readonly format: string }) {
  const format = FORMAT_IDS.find((id) => id === message.format)
  return format && { format }
}

function hashOrAbsent(message: Received<'ContentHash'> | null, field: string) {
  return message === null ? undefined : contentHashFromMessage(message, field)
}
