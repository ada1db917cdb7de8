// Generated from proto/ggen/marketplace/v1/policy_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface KeptImages {
  'reason'?: (string);
  'count'?: (number | string | Long);
}

export interface KeptImages__Output {
  'reason': (string);
  'count': (number);
}
