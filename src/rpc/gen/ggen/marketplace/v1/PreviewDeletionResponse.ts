// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.

import type { ServiceToken as _ggen_marketplace_v1_ServiceToken, ServiceToken__Output as _ggen_marketplace_v1_ServiceToken__Output } from '../../../ggen/marketplace/v1/ServiceToken.js';
import type { KeyOwnership as _ggen_marketplace_v1_KeyOwnership, KeyOwnership__Output as _ggen_marketplace_v1_KeyOwnership__Output } from '../../../ggen/marketplace/v1/KeyOwnership.js';
import type { Long } from '@grpc/proto-loader';

export interface PreviewDeletionResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'teams'?: (string)[];
  'packages'?: (string)[];
  'packageCount'?: (number | string | Long);
  'serviceTokens'?: (_ggen_marketplace_v1_ServiceToken)[];
  'ownedByKey'?: (_ggen_marketplace_v1_KeyOwnership)[];
}

export interface PreviewDeletionResponse__Output {
  'index': (number);
  'historyId': (string);
  'teams': (string)[];
  'packages': (string)[];
  'packageCount': (number);
  'serviceTokens': (_ggen_marketplace_v1_ServiceToken__Output)[];
  'ownedByKey': (_ggen_marketplace_v1_KeyOwnership__Output)[];
}
