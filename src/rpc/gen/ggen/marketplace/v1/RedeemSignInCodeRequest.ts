// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.


export interface RedeemSignInCodeRequest {
  'issuer'?: (string);
  'callbackUrl'?: (string);
  'codeVerifier'?: (string);
  'state'?: (string);
  'nonce'?: (string);
}

export interface RedeemSignInCodeRequest__Output {
  'issuer': (string);
  'callbackUrl': (string);
  'codeVerifier': (string);
  'state': (string);
  'nonce': (string);
}
