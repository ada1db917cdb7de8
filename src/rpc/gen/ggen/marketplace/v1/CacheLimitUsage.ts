// Generated from proto/ggen/marketplace/v1/cluster_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface CacheLimitUsage {
  'versions'?: (number | string | Long);
  'bytes'?: (number | string | Long);
}

export interface CacheLimitUsage__Output {
  'versions': (number);
  'bytes': (number);
}
