// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface UpstreamCacheLimit {
  'sizeBytesMax'?: (number | string | Long);
  'unusedDaysMax'?: (number | string | Long);
}

export interface UpstreamCacheLimit__Output {
  'sizeBytesMax': (number);
  'unusedDaysMax': (number);
}
