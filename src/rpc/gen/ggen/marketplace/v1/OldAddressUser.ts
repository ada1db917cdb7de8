// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.


export interface OldAddressUser {
  'account'?: (string);
  'keyId'?: (string);
  'label'?: (string);
  'lastDay'?: (string);
}

export interface OldAddressUser__Output {
  'account': (string);
  'keyId': (string);
  'label': (string);
  'lastDay': (string);
}
