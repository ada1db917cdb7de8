// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.


export interface MappedHost {
  'host'?: (string);
  'namespace'?: (string);
}

export interface MappedHost__Output {
  'host': (string);
  'namespace': (string);
}
