import type { ClusterStatus } from '../../client/cluster/cluster-status.js'
import { counted } from '../../model/count.js'
import { daysUntilFull } from '../../model/disk-use.js'
import { formatBytes } from '../../model/size.js'
import { type Finding, warning } from './finding.js'

/** As in the alert GgenMarketDiskFullSoon. */
const DAYS_LEFT_MIN = 14

/** Warns of each member whose disk is full soon. */
export function judgeSpace({ nodes }: Pick<ClusterStatus, 'nodes'>): readonly Finding[] {
  return nodes.flatMap(({ id, disk }) => {
    const days = disk && daysUntilFull(disk)
    if (disk === undefined || days === undefined || days >= DAYS_LEFT_MIN) return []
    const when = days === 0 ? 'is full, or will be within a day' : `is full in ${counted(days, 'day')}`
    const rate = disk.growthBytesPerDay
      ? `, and its use grows by ${formatBytes(disk.growthBytesPerDay)} a day`
      : ''
    const message = `the disk of ${id} ${when}: ${formatBytes(disk.freeBytes)} are free${rate}`
    const help = 'make the disk larger, or free space. `ggen-market cluster usage` shows what takes it'
    return [warning('space', message, help, id)]
  })
}
