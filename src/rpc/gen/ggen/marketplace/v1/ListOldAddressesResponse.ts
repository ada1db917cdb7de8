// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { OldAddress as _ggen_marketplace_v1_OldAddress, OldAddress__Output as _ggen_marketplace_v1_OldAddress__Output } from '../../../ggen/marketplace/v1/OldAddress.js';
import type { Long } from '@grpc/proto-loader';

export interface ListOldAddressesResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'addresses'?: (_ggen_marketplace_v1_OldAddress)[];
}

export interface ListOldAddressesResponse__Output {
  'index': (number);
  'historyId': (string);
  'addresses': (_ggen_marketplace_v1_OldAddress__Output)[];
}
