// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface DownloadUpstreamFileResponse {
  'chunk'?: (Buffer | Uint8Array | string);
  'sha256'?: (string);
  'sizeBytes'?: (number | string | Long);
}

export interface DownloadUpstreamFileResponse__Output {
  'chunk': (Buffer);
  'sha256': (string);
  'sizeBytes': (number);
}
