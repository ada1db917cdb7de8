// Generated from proto/ggen/marketplace/v1/policy_service.proto by `npm run proto`; do not edit.


export interface RetentionRule {
  'rule'?: (string);
  'keepLast'?: (number);
  'olderThanDays'?: (number);
  'notDownloadedDays'?: (number);
  'packages'?: (string)[];
  'versions'?: (string)[];
  'releases'?: (boolean);
  'suspended'?: (boolean);
}

export interface RetentionRule__Output {
  'rule': (string);
  'keepLast': (number);
  'olderThanDays': (number);
  'notDownloadedDays': (number);
  'packages': (string)[];
  'versions': (string)[];
  'releases': (boolean);
  'suspended': (boolean);
}
