// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.


export interface EvictionPause {
  'upstream'?: (string);
  'failure'?: (string);
}

export interface EvictionPause__Output {
  'upstream': (string);
  'failure': (string);
}
