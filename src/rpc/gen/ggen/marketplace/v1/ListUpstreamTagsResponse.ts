// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface ListUpstreamTagsResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'tags'?: (string)[];
  'hasMore'?: (boolean);
}

export interface ListUpstreamTagsResponse__Output {
  'index': (number);
  'historyId': (string);
  'tags': (string)[];
  'hasMore': (boolean);
}
