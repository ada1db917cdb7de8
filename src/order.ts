/**
 * For packages that keep a registry elsewhere than on the disks of its nodes, such as those in `plugins/`. Such a package exports a function that returns
 * a {@link Backend}. The suites of `ggen-marketplace/conformance` check its parts.
 *
 * @module
 */
export {
  blobCorrupt,
  blobNotFound,
  boundsOf,
  checkArrived,
  checkGrowth,
  type Expectation,
} from './blob/blob-error.js'
export type { BlobInfo, BlobRange, BlobStore } from './blob/blob-store.js'
export { countByListing, verifyByReading } from './blob/read-through.js'
export { shuttingDown } from './blob/task-scope.js'
export { type Digest, toDigest } from './model/content-hash.js'
export { type ErrorReason, MarketplaceError } from './model/error.js'
export { LIMITS } from './model/limit.js'
export { quoted } from './model/quoted.js'
export type { Backend, BackendParts, SharedStore } from './order/backend.js'
export type {
  CommandOrder,
  NewEntry,
  OrderedEntry,
  OrderMark,
  OrderUser,
  SavedState,
} from './order/command-order.js'
export { ENTRY_TYPE_CODES, markOf, ORDER_BEGIN } from './order/order-hash.js'
export type { PassedCheckpoint, PeerExchange, SharedRegistry } from './order/peer-exchange.js'
export type { Logger } from './runtime/logger.js'
export type { MetricsCollector } from './runtime/metrics.js'
export type { SharedCache } from './runtime/shared-cache.js'
export type { KeyRange, KeyValueSnapshot, KeyValueStore, WriteOperation } from './state/key-value-store.js'
export {
  changedRows,
  type PackageRow,
  ROW_RANGES,
  type RowChange,
  type VersionRow,
} from './state/package/package-rows.js'
