// Generated from proto/ggen/marketplace/v1/cluster_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface RetentionUsage {
  'namespace'?: (string);
  'rule'?: (string);
  'versions'?: (number | string | Long);
  'bytes'?: (number | string | Long);
}

export interface RetentionUsage__Output {
  'namespace': (string);
  'rule': (string);
  'versions': (number);
  'bytes': (number);
}
