// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.

import type { Token as _ggen_marketplace_v1_Token, Token__Output as _ggen_marketplace_v1_Token__Output } from '../../../ggen/marketplace/v1/Token.js';
import type { Long } from '@grpc/proto-loader';

export interface AccountKey {
  'keyId'?: (string);
  'addedAtMs'?: (number | string | Long);
  'untilMs'?: (number | string | Long);
  'token'?: (_ggen_marketplace_v1_Token | null);
  'lastUsedMs'?: (number | string | Long);
  'lastDoor'?: (string);
  'backup'?: (string);
  'addedIndex'?: (number | string | Long);
}

export interface AccountKey__Output {
  'keyId': (string);
  'addedAtMs': (number);
  'untilMs': (number);
  'token': (_ggen_marketplace_v1_Token__Output | null);
  'lastUsedMs': (number);
  'lastDoor': (string);
  'backup': (string);
  'addedIndex': (number);
}
