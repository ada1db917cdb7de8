// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.


export interface Token {
  'role'?: (string);
  'scope'?: (string);
  'label'?: (string);
  'createdBy'?: (string);
  'abilities'?: (string)[];
}

export interface Token__Output {
  'role': (string);
  'scope': (string);
  'label': (string);
  'createdBy': (string);
  'abilities': (string)[];
}
