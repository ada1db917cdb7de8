// Generated from proto/ggen/marketplace/v1/registry_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface ZipMember {
  'sha256'?: (string);
  'offset'?: (number | string | Long);
  'packedBytes'?: (number | string | Long);
  'isDeflated'?: (boolean);
}

export interface ZipMember__Output {
  'sha256': (string);
  'offset': (number);
  'packedBytes': (number);
  'isDeflated': (boolean);
}
