// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.


export interface TryIssuerRequest {
  'issuer'?: (string);
  'privateNetwork'?: (boolean);
}

export interface TryIssuerRequest__Output {
  'issuer': (string);
  'privateNetwork': (boolean);
}
