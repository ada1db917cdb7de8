// Generated from proto/ggen/marketplace/v1/policy_service.proto by `npm run proto`; do not edit.


export interface RemovableImage {
  'repository'?: (string);
  'tag'?: (string);
  'digest'?: (string);
  'rule'?: (string);
}

export interface RemovableImage__Output {
  'repository': (string);
  'tag': (string);
  'digest': (string);
  'rule': (string);
}
