// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.

import type { SsoSignIn as _ggen_marketplace_v1_SsoSignIn, SsoSignIn__Output as _ggen_marketplace_v1_SsoSignIn__Output } from '../../../ggen/marketplace/v1/SsoSignIn.js';
import type { Long } from '@grpc/proto-loader';

export interface AccountIdentity {
  'account'?: (string);
  'use'?: (string);
  'issuer'?: (string);
  'claims'?: ({[key: string]: string});
  'scope'?: (string);
  'index'?: (number | string | Long);
  'sso'?: (_ggen_marketplace_v1_SsoSignIn | null);
  'linkedPrefixes'?: (string)[];
}

export interface AccountIdentity__Output {
  'account': (string);
  'use': (string);
  'issuer': (string);
  'claims': ({[key: string]: string});
  'scope': (string);
  'index': (number);
  'sso': (_ggen_marketplace_v1_SsoSignIn__Output | null);
  'linkedPrefixes': (string)[];
}
