// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface PinnedLock {
  'lock'?: (string);
  'versions'?: (number | string | Long);
}

export interface PinnedLock__Output {
  'lock': (string);
  'versions': (number);
}
