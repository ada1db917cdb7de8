// Generated from proto/ggen/marketplace/v1/policy_service.proto by `npm run proto`; do not edit.


export interface PullRules {
  'signedBy'?: (string)[];
  'scanned'?: (boolean);
  'severityMax'?: (string);
}

export interface PullRules__Output {
  'signedBy': (string)[];
  'scanned': (boolean);
  'severityMax': (string);
}
