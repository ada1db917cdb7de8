// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface ListUpstreamReferrersResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'descriptors'?: (string)[];
  'mergedRepository'?: (string);
}

export interface ListUpstreamReferrersResponse__Output {
  'index': (number);
  'historyId': (string);
  'descriptors': (string)[];
  'mergedRepository': (string);
}
