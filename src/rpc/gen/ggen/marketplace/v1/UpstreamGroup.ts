// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.


export interface UpstreamGroup {
  'name'?: (string);
  'members'?: (string)[];
  'merged'?: (string)[];
}

export interface UpstreamGroup__Output {
  'name': (string);
  'members': (string)[];
  'merged': (string)[];
}
