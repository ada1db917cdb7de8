// Samples the memory of a process and its descendants, and answers each message with the peak in MiB: node peak-memory-main.js PID INTERVAL_MS
import { allocatedByTreeMib } from './nodes.js'

const [pid, intervalMs] = process.argv.slice(2).map(Number)
let peakMib = 0
setInterval(() => {
  peakMib = Math.max(peakMib, allocatedByTreeMib(pid))
}, intervalMs)
process.on('message', () => process.send?.(peakMib))
process.once('disconnect', () => process.exit())
