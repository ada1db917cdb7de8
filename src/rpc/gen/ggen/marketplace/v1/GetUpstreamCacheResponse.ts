// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { UpstreamCacheLimit as _ggen_marketplace_v1_UpstreamCacheLimit, UpstreamCacheLimit__Output as _ggen_marketplace_v1_UpstreamCacheLimit__Output } from '../../../ggen/marketplace/v1/UpstreamCacheLimit.js';
import type { EvictionPause as _ggen_marketplace_v1_EvictionPause, EvictionPause__Output as _ggen_marketplace_v1_EvictionPause__Output } from '../../../ggen/marketplace/v1/EvictionPause.js';
import type { UpstreamCacheUsage as _ggen_marketplace_v1_UpstreamCacheUsage, UpstreamCacheUsage__Output as _ggen_marketplace_v1_UpstreamCacheUsage__Output } from '../../../ggen/marketplace/v1/UpstreamCacheUsage.js';
import type { EvictableVersion as _ggen_marketplace_v1_EvictableVersion, EvictableVersion__Output as _ggen_marketplace_v1_EvictableVersion__Output } from '../../../ggen/marketplace/v1/EvictableVersion.js';
import type { PinnedLock as _ggen_marketplace_v1_PinnedLock, PinnedLock__Output as _ggen_marketplace_v1_PinnedLock__Output } from '../../../ggen/marketplace/v1/PinnedLock.js';
import type { CachedName as _ggen_marketplace_v1_CachedName, CachedName__Output as _ggen_marketplace_v1_CachedName__Output } from '../../../ggen/marketplace/v1/CachedName.js';
import type { Long } from '@grpc/proto-loader';

export interface GetUpstreamCacheResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'limit'?: (_ggen_marketplace_v1_UpstreamCacheLimit | null);
  'pins'?: (string)[];
  'pauses'?: (_ggen_marketplace_v1_EvictionPause)[];
  'usage'?: (_ggen_marketplace_v1_UpstreamCacheUsage)[];
  'evictable'?: (_ggen_marketplace_v1_EvictableVersion)[];
  'pinnedLocks'?: (_ggen_marketplace_v1_PinnedLock)[];
  'largest'?: (_ggen_marketplace_v1_CachedName)[];
}

export interface GetUpstreamCacheResponse__Output {
  'index': (number);
  'historyId': (string);
  'limit': (_ggen_marketplace_v1_UpstreamCacheLimit__Output | null);
  'pins': (string)[];
  'pauses': (_ggen_marketplace_v1_EvictionPause__Output)[];
  'usage': (_ggen_marketplace_v1_UpstreamCacheUsage__Output)[];
  'evictable': (_ggen_marketplace_v1_EvictableVersion__Output)[];
  'pinnedLocks': (_ggen_marketplace_v1_PinnedLock__Output)[];
  'largest': (_ggen_marketplace_v1_CachedName__Output)[];
}
