// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.


export interface TryIssuerResponse {
  'problems'?: (string)[];
}

export interface TryIssuerResponse__Output {
  'problems': (string)[];
}
