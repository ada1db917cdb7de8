// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { OldAddress as _ggen_marketplace_v1_OldAddress, OldAddress__Output as _ggen_marketplace_v1_OldAddress__Output } from '../../../ggen/marketplace/v1/OldAddress.js';

export interface FindOldAddressResponse {
  'address'?: (_ggen_marketplace_v1_OldAddress | null);
}

export interface FindOldAddressResponse__Output {
  'address': (_ggen_marketplace_v1_OldAddress__Output | null);
}
