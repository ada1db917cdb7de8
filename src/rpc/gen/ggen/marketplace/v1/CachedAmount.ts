// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface CachedAmount {
  'versions'?: (number | string | Long);
  'bytes'?: (number | string | Long);
}

export interface CachedAmount__Output {
  'versions': (number);
  'bytes': (number);
}
