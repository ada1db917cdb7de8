// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface DownloadUpstreamFileRequest {
  'protocol'?: (string);
  'name'?: (string);
  'version'?: (string);
  'minIndex'?: (number | string | Long);
  'offset'?: (number | string | Long);
  'lengthBytes'?: (number | string | Long);
}

export interface DownloadUpstreamFileRequest__Output {
  'protocol': (string);
  'name': (string);
  'version': (string);
  'minIndex': (number);
  'offset': (number);
  'lengthBytes': (number);
}
