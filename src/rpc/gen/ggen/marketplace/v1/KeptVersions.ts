// Generated from proto/ggen/marketplace/v1/policy_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface KeptVersions {
  'reason'?: (string);
  'versionCount'?: (number | string | Long);
}

export interface KeptVersions__Output {
  'reason': (string);
  'versionCount': (number);
}
