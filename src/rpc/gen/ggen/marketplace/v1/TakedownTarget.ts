// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.


export interface TakedownTarget {
  'package'?: (string);
  'version'?: (string);
  'upstream'?: (string);
}

export interface TakedownTarget__Output {
  'package': (string);
  'version': (string);
  'upstream': (string);
}
