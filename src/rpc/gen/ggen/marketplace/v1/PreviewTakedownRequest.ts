// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.


export interface PreviewTakedownRequest {
  'version'?: (string);
  'upstream'?: (boolean);
}

export interface PreviewTakedownRequest__Output {
  'version': (string);
  'upstream': (boolean);
}
