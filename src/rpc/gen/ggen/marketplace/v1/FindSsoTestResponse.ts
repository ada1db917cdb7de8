// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.

import type { GroupMapping as _ggen_marketplace_v1_GroupMapping, GroupMapping__Output as _ggen_marketplace_v1_GroupMapping__Output } from '../../../ggen/marketplace/v1/GroupMapping.js';

export interface FindSsoTestResponse {
  'finished'?: (boolean);
  'claims'?: (string);
  'account'?: (string);
  'refusal'?: (string);
  'teams'?: (_ggen_marketplace_v1_GroupMapping)[];
  'unmappedGroups'?: (string)[];
  'absentGroups'?: (string)[];
}

export interface FindSsoTestResponse__Output {
  'finished': (boolean);
  'claims': (string);
  'account': (string);
  'refusal': (string);
  'teams': (_ggen_marketplace_v1_GroupMapping__Output)[];
  'unmappedGroups': (string)[];
  'absentGroups': (string)[];
}
