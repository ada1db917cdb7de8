// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { UpstreamCacheLimit as _ggen_marketplace_v1_UpstreamCacheLimit, UpstreamCacheLimit__Output as _ggen_marketplace_v1_UpstreamCacheLimit__Output } from '../../../ggen/marketplace/v1/UpstreamCacheLimit.js';
import type { Consistency as _ggen_marketplace_v1_Consistency, Consistency__Output as _ggen_marketplace_v1_Consistency__Output } from '../../../ggen/marketplace/v1/Consistency.js';
import type { Long } from '@grpc/proto-loader';

export interface GetUpstreamCacheRequest {
  'preview'?: (_ggen_marketplace_v1_UpstreamCacheLimit | null);
  'historyId'?: (string);
  'minIndex'?: (number | string | Long);
  'consistency'?: (_ggen_marketplace_v1_Consistency);
}

export interface GetUpstreamCacheRequest__Output {
  'preview': (_ggen_marketplace_v1_UpstreamCacheLimit__Output | null);
  'historyId': (string);
  'minIndex': (number);
  'consistency': (_ggen_marketplace_v1_Consistency__Output);
}
