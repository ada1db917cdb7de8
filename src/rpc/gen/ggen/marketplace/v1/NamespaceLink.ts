// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface NamespaceLink {
  'prefix'?: (string);
  'namespace'?: (string);
  'index'?: (number | string | Long);
}

export interface NamespaceLink__Output {
  'prefix': (string);
  'namespace': (string);
  'index': (number);
}
