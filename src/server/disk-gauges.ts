import type { DiskUse } from '../model/disk-use.js'
import type { MetricsCollector } from '../runtime/metrics.js'

/** Shows how full the disk is, and how fast it fills. Without a reading, the gauges keep their values. */
export function observeDisk(metrics: MetricsCollector, disk: DiskUse | undefined): void {
  if (disk === undefined) return
  const { freeBytes, sizeBytes, reserveBytes = 0, growthBytesPerDay = 0 } = disk
  metrics.gauge('disk_free_bytes', 'Free space of the disk with the data folder.', freeBytes)
  metrics.gauge('disk_size_bytes', 'Size of the disk with the data folder.', sizeBytes)
  metrics.gauge('disk_reserve_bytes', 'Free space that is not for packages.', reserveBytes)
  metrics.gauge('disk_daily_growth_bytes', 'Usual growth of a day; 0 while unknown.', growthBytesPerDay)
}
