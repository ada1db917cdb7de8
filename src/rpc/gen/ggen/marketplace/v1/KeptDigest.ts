// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.


export interface KeptDigest {
  'digest'?: (string);
  'repositories'?: (string)[];
}

export interface KeptDigest__Output {
  'digest': (string);
  'repositories': (string)[];
}
