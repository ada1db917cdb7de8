// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.


export interface KeyOwnership {
  'scope'?: (string);
  'keyId'?: (string);
}

export interface KeyOwnership__Output {
  'scope': (string);
  'keyId': (string);
}
