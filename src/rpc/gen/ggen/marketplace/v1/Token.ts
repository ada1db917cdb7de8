// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.

import type { GrantedRole as _ggen_marketplace_v1_GrantedRole, GrantedRole__Output as _ggen_marketplace_v1_GrantedRole__Output } from '../../../ggen/marketplace/v1/GrantedRole.js';

export interface Token {
  'role'?: (string);
  'scope'?: (string);
  'label'?: (string);
  'createdBy'?: (string);
  'abilities'?: (string)[];
  'further'?: (_ggen_marketplace_v1_GrantedRole)[];
}

export interface Token__Output {
  'role': (string);
  'scope': (string);
  'label': (string);
  'createdBy': (string);
  'abilities': (string)[];
  'further': (_ggen_marketplace_v1_GrantedRole__Output)[];
}
