// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface ImageRepository {
  'repository'?: (string);
  'manifests'?: (number | string | Long);
  'tags'?: (number | string | Long);
  'sizeBytes'?: (number | string | Long);
  'changedAtMs'?: (number | string | Long);
  'lastTag'?: (string);
}

export interface ImageRepository__Output {
  'repository': (string);
  'manifests': (number);
  'tags': (number);
  'sizeBytes': (number);
  'changedAtMs': (number);
  'lastTag': (string);
}
