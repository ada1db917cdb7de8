// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface GetUpstreamBlobResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'repository'?: (string);
  'sizeBytes'?: (number | string | Long);
  'isCached'?: (boolean);
  'isPending'?: (boolean);
}

export interface GetUpstreamBlobResponse__Output {
  'index': (number);
  'historyId': (string);
  'repository': (string);
  'sizeBytes': (number);
  'isCached': (boolean);
  'isPending': (boolean);
}
