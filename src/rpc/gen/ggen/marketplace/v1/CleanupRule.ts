// Generated from proto/ggen/marketplace/v1/policy_service.proto by `npm run proto`; do not edit.


export interface CleanupRule {
  'rule'?: (string);
  'keepLast'?: (number);
  'olderThanDays'?: (number);
  'notPulledDays'?: (number);
  'repositories'?: (string)[];
  'tags'?: (string)[];
  'untagged'?: (boolean);
  'suspended'?: (boolean);
}

export interface CleanupRule__Output {
  'rule': (string);
  'keepLast': (number);
  'olderThanDays': (number);
  'notPulledDays': (number);
  'repositories': (string)[];
  'tags': (string)[];
  'untagged': (boolean);
  'suspended': (boolean);
}
