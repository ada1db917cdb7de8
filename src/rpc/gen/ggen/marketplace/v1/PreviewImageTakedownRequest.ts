// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.


export interface PreviewImageTakedownRequest {
  'repository'?: (string);
  'reference'?: (string);
}

export interface PreviewImageTakedownRequest__Output {
  'repository': (string);
  'reference': (string);
}
