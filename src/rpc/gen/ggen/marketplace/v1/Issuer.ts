// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.


export interface Issuer {
  'issuer'?: (string);
  'title'?: (string);
  'audience'?: (string);
  'clientId'?: (string);
  'privateNetwork'?: (boolean);
  'oauthScopes'?: (string)[];
  'hasClientSecret'?: (boolean);
}

export interface Issuer__Output {
  'issuer': (string);
  'title': (string);
  'audience': (string);
  'clientId': (string);
  'privateNetwork': (boolean);
  'oauthScopes': (string)[];
  'hasClientSecret': (boolean);
}
