// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface GetUpstreamManifestResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'repository'?: (string);
  'digest'?: (string);
  'mediaType'?: (string);
  'content'?: (Buffer | Uint8Array | string);
  'stale'?: (boolean);
}

export interface GetUpstreamManifestResponse__Output {
  'index': (number);
  'historyId': (string);
  'repository': (string);
  'digest': (string);
  'mediaType': (string);
  'content': (Buffer);
  'stale': (boolean);
}
