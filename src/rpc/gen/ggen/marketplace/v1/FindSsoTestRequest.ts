// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.


export interface FindSsoTestRequest {
  'nonce'?: (string);
}

export interface FindSsoTestRequest__Output {
  'nonce': (string);
}
