// Generated from proto/ggen/marketplace/v1/cluster_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface GroupUsage {
  'name'?: (string);
  'versions'?: (number | string | Long);
  'bytes'?: (number | string | Long);
  'sharedBytes'?: (number | string | Long);
}

export interface GroupUsage__Output {
  'name': (string);
  'versions': (number);
  'bytes': (number);
  'sharedBytes': (number);
}
