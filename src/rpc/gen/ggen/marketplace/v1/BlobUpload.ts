// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface BlobUpload {
  'id'?: (string);
  'place'?: (string);
  'sizeBytes'?: (number | string | Long);
}

export interface BlobUpload__Output {
  'id': (string);
  'place': (string);
  'sizeBytes': (number);
}
