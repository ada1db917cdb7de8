// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.


export interface RedeemSignInCodeResponse {
  'identityToken'?: (string);
  'accessToken'?: (string);
}

export interface RedeemSignInCodeResponse__Output {
  'identityToken': (string);
  'accessToken': (string);
}
