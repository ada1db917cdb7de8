// Generated from proto/ggen/marketplace/v1/policy_service.proto by `npm run proto`; do not edit.


export interface LaterLink {
  'prefix'?: (string);
  'rules'?: (string)[];
}

export interface LaterLink__Output {
  'prefix': (string);
  'rules': (string)[];
}
