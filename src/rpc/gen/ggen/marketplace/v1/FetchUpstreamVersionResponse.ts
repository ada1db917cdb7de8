// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface FetchUpstreamVersionResponse {
  'sha256'?: (string);
  'sizeBytes'?: (number | string | Long);
  'notice'?: (string);
  'archive'?: (Buffer | Uint8Array | string);
  'isPending'?: (boolean);
  'publishedAtMs'?: (number | string | Long);
}

export interface FetchUpstreamVersionResponse__Output {
  'sha256': (string);
  'sizeBytes': (number);
  'notice': (string);
  'archive': (Buffer);
  'isPending': (boolean);
  'publishedAtMs': (number);
}
