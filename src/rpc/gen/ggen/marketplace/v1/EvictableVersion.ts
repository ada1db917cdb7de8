// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface EvictableVersion {
  'protocol'?: (string);
  'name'?: (string);
  'version'?: (string);
  'sizeBytes'?: (number | string | Long);
  'unusedDays'?: (number | string | Long);
}

export interface EvictableVersion__Output {
  'protocol': (string);
  'name': (string);
  'version': (string);
  'sizeBytes': (number);
  'unusedDays': (number);
}
