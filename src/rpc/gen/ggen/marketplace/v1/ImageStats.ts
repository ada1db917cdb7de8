// Generated from proto/ggen/marketplace/v1/registry_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface ImageStats {
  'repositories'?: (number | string | Long);
  'tags'?: (number | string | Long);
  'pulls'?: (number | string | Long);
}

export interface ImageStats__Output {
  'repositories': (number);
  'tags': (number);
  'pulls': (number);
}
