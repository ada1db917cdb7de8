// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { CachedAmount as _ggen_marketplace_v1_CachedAmount, CachedAmount__Output as _ggen_marketplace_v1_CachedAmount__Output } from '../../../ggen/marketplace/v1/CachedAmount.js';

export interface UpstreamCacheUsage {
  'upstream'?: (string);
  'protocol'?: (string);
  'cached'?: (_ggen_marketplace_v1_CachedAmount | null);
  'pinned'?: (_ggen_marketplace_v1_CachedAmount | null);
  'withdrawn'?: (_ggen_marketplace_v1_CachedAmount | null);
  'evictable'?: (_ggen_marketplace_v1_CachedAmount | null);
}

export interface UpstreamCacheUsage__Output {
  'upstream': (string);
  'protocol': (string);
  'cached': (_ggen_marketplace_v1_CachedAmount__Output | null);
  'pinned': (_ggen_marketplace_v1_CachedAmount__Output | null);
  'withdrawn': (_ggen_marketplace_v1_CachedAmount__Output | null);
  'evictable': (_ggen_marketplace_v1_CachedAmount__Output | null);
}
