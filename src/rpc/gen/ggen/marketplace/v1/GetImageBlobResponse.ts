// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface GetImageBlobResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'sizeBytes'?: (number | string | Long);
  'isNamed'?: (boolean);
  'repository'?: (string);
}

export interface GetImageBlobResponse__Output {
  'index': (number);
  'historyId': (string);
  'sizeBytes': (number);
  'isNamed': (boolean);
  'repository': (string);
}
