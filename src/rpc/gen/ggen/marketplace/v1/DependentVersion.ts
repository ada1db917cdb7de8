// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.


export interface DependentVersion {
  'version'?: (string);
  'requirement'?: (string);
}

export interface DependentVersion__Output {
  'version': (string);
  'requirement': (string);
}
