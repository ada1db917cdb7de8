// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.

import type { SignedStatement as _ggen_marketplace_v1_SignedStatement, SignedStatement__Output as _ggen_marketplace_v1_SignedStatement__Output } from '../../../ggen/marketplace/v1/SignedStatement.js';

export interface ChangeAccessRequest {
  'statement'?: (_ggen_marketplace_v1_SignedStatement | null);
  'claimSecret'?: (string);
  'password'?: (Buffer | Uint8Array | string);
  'identityToken'?: (string);
  'attachment'?: (Buffer | Uint8Array | string);
  'accessToken'?: (string);
  'requestId'?: (Buffer | Uint8Array | string);
}

export interface ChangeAccessRequest__Output {
  'statement': (_ggen_marketplace_v1_SignedStatement__Output | null);
  'claimSecret': (string);
  'password': (Buffer);
  'identityToken': (string);
  'attachment': (Buffer);
  'accessToken': (string);
  'requestId': (Buffer);
}
