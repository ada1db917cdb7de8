// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface CachedName {
  'protocol'?: (string);
  'name'?: (string);
  'upstream'?: (string);
  'bytes'?: (number | string | Long);
}

export interface CachedName__Output {
  'protocol': (string);
  'name': (string);
  'upstream': (string);
  'bytes': (number);
}
