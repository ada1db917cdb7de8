// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.


export interface ImageDetails {
  'kind'?: (string);
  'platforms'?: (string)[];
  'description'?: (string);
  'keywords'?: (string)[];
  'license'?: (string);
}

export interface ImageDetails__Output {
  'kind': (string);
  'platforms': (string)[];
  'description': (string);
  'keywords': (string)[];
  'license': (string);
}
