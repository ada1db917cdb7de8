// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface WriteRecord {
  'index'?: (number | string | Long);
  'writtenAtMs'?: (number | string | Long);
  'action'?: (string);
  'scope'?: (string);
  'about'?: (string);
  'keyId'?: (string);
  'account'?: (string);
  'door'?: (string);
  'outcome'?: (string);
  'details'?: (string)[];
}

export interface WriteRecord__Output {
  'index': (number);
  'writtenAtMs': (number);
  'action': (string);
  'scope': (string);
  'about': (string);
  'keyId': (string);
  'account': (string);
  'door': (string);
  'outcome': (string);
  'details': (string)[];
}
