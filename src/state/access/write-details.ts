import { accessArguments } from '../../access/access-change.js'
import { readSignedText } from '../../access/signed-change.js'
import { unlessRefused } from '../../model/error.js'
import type { ClusterId } from '../../model/node-id.js'
import { imageChangeArguments, readImageChange } from '../../trust/image-change.js'
import { keyIdOf } from '../../trust/public-key.js'
import type { DeduplicatedCommand } from '../request-table.js'
import { accessReader, packageReader } from './change-readers.js'

// Apply stores what this file returns, so it may change only with a new cluster version.

const DETAILS_CLUSTER_VERSION = 4
/** A longer value is cut. */
export const DETAIL_LENGTH_MAX = 200

/** The signed arguments that the audit log shows, in this order. Addresses of webhooks and upstreams, and settings of plugins, may hold secrets. */
const SHOWN = `
  file tag tags digest role publisherScopes readerScopes mode kind team teams group label webhook events upstream rule plugin package packages prefix versions alias issuer use subject claims allow
  admins expiresDays keyId add promote remove bytesMax versionsMax sizeBytesMax unusedDaysMax signersMin purgePrereleasesDays licenses names
  required minDependencyAgeDays keepLast olderThanDays notDownloadedDays notPulledDays repositories untagged immutableTags replaceable releases existing purpose backup
  scan advisories noDelete pullSignedBy pullScanned pullSeverityMax accept downloadHistory until compromisedSince batchSha256 reason`
  .trim()
  .split(/\s+/)

/** Returns the objects of a write beside its scope and account, each as `name=value`. */
export function detailsOf(
  command: DeduplicatedCommand,
  clusterId: ClusterId | undefined,
  clusterVersion: number,
): string[] {
  if (clusterVersion < DETAILS_CLUSTER_VERSION) return []
  const given: Record<string, unknown> = {
    ...unlessRefused(() => argumentsOf(command, clusterId, clusterVersion)),
  }
  const names = Object.keys(given).filter((name) => SHOWN.includes(name) && given[name] !== undefined)
  names.sort((one, other) => SHOWN.indexOf(one) - SHOWN.indexOf(other))
  return names.flatMap((name) => {
    const value = given[name] ?? ''
    const isMap = typeof value === 'object' && !Array.isArray(value)
    const text = isMap ? Object.entries(value).map((pair) => pair.join('=')) : value
    const characters = [...String(text).replace(/[\p{Cc}\p{Cs}]/gu, ' ')]
    const end = characters.splice(DETAIL_LENGTH_MAX).length > 0 ? '…' : ''
    return characters.length === 0 ? [] : `${name}=${characters.join('')}${end}`
  })
}

function argumentsOf(
  command: DeduplicatedCommand,
  clusterId: ClusterId | undefined,
  version: number,
): object {
  if (command.type === 'register') return { file: command.file?.name }
  if ('owner' in command) return { keyId: command.owner.keyId }
  if (command.type === 'setQuota') return command.quota
  if (command.type === 'packageChange') {
    const { change } = readSignedText(command.statement.text, clusterId, packageReader(version))
    return 'tag' in change ? { tag: change.tag } : {}
  }
  if (command.type === 'imageChange')
    return imageChangeArguments(
      readSignedText(command.statement.text, clusterId, readImageChange).change,
    ) as object
  if (command.type !== 'access') return {}
  const { change } = readSignedText(command.statement.text, clusterId, accessReader(version))
  const { action } = change
  return {
    ...accessArguments(change),
    ...('publicKey' in change && { keyId: keyIdOf(change.publicKey) }),
    ...((action === 'addIndexAlias' || action === 'removeIndexAlias') && { alias: change.url }),
    // Their scope is the package.
    ...((action === 'takedown' || action === 'unhidePackage') && { package: undefined }),
  }
}
