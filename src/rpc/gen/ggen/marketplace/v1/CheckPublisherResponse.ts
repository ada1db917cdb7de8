// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface CheckPublisherResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
}

export interface CheckPublisherResponse__Output {
  'index': (number);
  'historyId': (string);
}
