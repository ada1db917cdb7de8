// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.


export interface SharedName {
  'package'?: (string);
  'name'?: (string);
  'upstream'?: (string);
  'isOwn'?: (boolean);
  'isReserved'?: (boolean);
  'isCached'?: (boolean);
  'isMerged'?: (boolean);
}

export interface SharedName__Output {
  'package': (string);
  'name': (string);
  'upstream': (string);
  'isOwn': (boolean);
  'isReserved': (boolean);
  'isCached': (boolean);
  'isMerged': (boolean);
}
