// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.


export interface FindIdentitiesRequest {
  'identityToken'?: (string);
  'account'?: (string);
  'accessToken'?: (string);
}

export interface FindIdentitiesRequest__Output {
  'identityToken': (string);
  'account': (string);
  'accessToken': (string);
}
