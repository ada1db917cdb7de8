// Generated from proto/ggen/marketplace/v1/inventory_service.proto by `npm run proto`; do not edit.


export interface ImageStatus {
  'repository'?: (string);
  'digest'?: (string);
  'tags'?: (string)[];
  'isCached'?: (boolean);
  'refusal'?: (string);
}

export interface ImageStatus__Output {
  'repository': (string);
  'digest': (string);
  'tags': (string)[];
  'isCached': (boolean);
  'refusal': (string);
}
