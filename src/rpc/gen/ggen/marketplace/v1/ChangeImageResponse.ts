// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface ChangeImageResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'changed'?: (boolean);
}

export interface ChangeImageResponse__Output {
  'index': (number);
  'historyId': (string);
  'changed': (boolean);
}
