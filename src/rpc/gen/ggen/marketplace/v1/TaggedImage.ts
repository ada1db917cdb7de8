// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface TaggedImage {
  'tag'?: (string);
  'digest'?: (string);
  'keyId'?: (string);
  'pushedAtMs'?: (number | string | Long);
  'isImported'?: (boolean);
  'pulls'?: (number | string | Long);
  'isImmutable'?: (boolean);
  'account'?: (string);
}

export interface TaggedImage__Output {
  'tag': (string);
  'digest': (string);
  'keyId': (string);
  'pushedAtMs': (number);
  'isImported': (boolean);
  'pulls': (number);
  'isImmutable': (boolean);
  'account': (string);
}
