// Generated from proto/ggen/marketplace/v1/advisory_service.proto by `npm run proto`; do not edit.

import type { InstalledPackage as _ggen_marketplace_v1_InstalledPackage, InstalledPackage__Output as _ggen_marketplace_v1_InstalledPackage__Output } from '../../../ggen/marketplace/v1/InstalledPackage.js';
import type { Consistency as _ggen_marketplace_v1_Consistency, Consistency__Output as _ggen_marketplace_v1_Consistency__Output } from '../../../ggen/marketplace/v1/Consistency.js';
import type { Long } from '@grpc/proto-loader';

export interface FindAdvisoriesRequest {
  'ecosystem'?: (string);
  'packages'?: (_ggen_marketplace_v1_InstalledPackage)[];
  'all'?: (boolean);
  'after'?: (string);
  'historyId'?: (string);
  'minIndex'?: (number | string | Long);
  'consistency'?: (_ggen_marketplace_v1_Consistency);
}

export interface FindAdvisoriesRequest__Output {
  'ecosystem': (string);
  'packages': (_ggen_marketplace_v1_InstalledPackage__Output)[];
  'all': (boolean);
  'after': (string);
  'historyId': (string);
  'minIndex': (number);
  'consistency': (_ggen_marketplace_v1_Consistency__Output);
}
