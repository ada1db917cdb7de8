// Generated from proto/ggen/marketplace/v1/cluster_service.proto by `npm run proto`; do not edit.

import type { GroupUsage as _ggen_marketplace_v1_GroupUsage, GroupUsage__Output as _ggen_marketplace_v1_GroupUsage__Output } from '../../../ggen/marketplace/v1/GroupUsage.js';
import type { RetentionUsage as _ggen_marketplace_v1_RetentionUsage, RetentionUsage__Output as _ggen_marketplace_v1_RetentionUsage__Output } from '../../../ggen/marketplace/v1/RetentionUsage.js';
import type { CacheLimitUsage as _ggen_marketplace_v1_CacheLimitUsage, CacheLimitUsage__Output as _ggen_marketplace_v1_CacheLimitUsage__Output } from '../../../ggen/marketplace/v1/CacheLimitUsage.js';
import type { Long } from '@grpc/proto-loader';

export interface GetUsageResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'nodeId'?: (string);
  'versions'?: (number | string | Long);
  'bytes'?: (number | string | Long);
  'namespaces'?: (_ggen_marketplace_v1_GroupUsage)[];
  'namespaceCount'?: (number | string | Long);
  'formats'?: (_ggen_marketplace_v1_GroupUsage)[];
  'upstreams'?: (_ggen_marketplace_v1_GroupUsage)[];
  'retention'?: (_ggen_marketplace_v1_RetentionUsage)[];
  'cacheLimit'?: (_ggen_marketplace_v1_CacheLimitUsage | null);
  'garbageBytes'?: (number | string | Long);
}

export interface GetUsageResponse__Output {
  'index': (number);
  'historyId': (string);
  'nodeId': (string);
  'versions': (number);
  'bytes': (number);
  'namespaces': (_ggen_marketplace_v1_GroupUsage__Output)[];
  'namespaceCount': (number);
  'formats': (_ggen_marketplace_v1_GroupUsage__Output)[];
  'upstreams': (_ggen_marketplace_v1_GroupUsage__Output)[];
  'retention': (_ggen_marketplace_v1_RetentionUsage__Output)[];
  'cacheLimit': (_ggen_marketplace_v1_CacheLimitUsage__Output | null);
  'garbageBytes': (number);
}
