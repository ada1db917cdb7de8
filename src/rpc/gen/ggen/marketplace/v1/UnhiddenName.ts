// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.


export interface UnhiddenName {
  'name'?: (string);
  'isMerged'?: (boolean);
}

export interface UnhiddenName__Output {
  'name': (string);
  'isMerged': (boolean);
}
