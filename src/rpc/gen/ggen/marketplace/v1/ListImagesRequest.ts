// Generated from proto/ggen/marketplace/v1/inventory_service.proto by `npm run proto`; do not edit.

import type { PullRules as _ggen_marketplace_v1_PullRules, PullRules__Output as _ggen_marketplace_v1_PullRules__Output } from '../../../ggen/marketplace/v1/PullRules.js';
import type { Consistency as _ggen_marketplace_v1_Consistency, Consistency__Output as _ggen_marketplace_v1_Consistency__Output } from '../../../ggen/marketplace/v1/Consistency.js';
import type { Long } from '@grpc/proto-loader';

export interface ListImagesRequest {
  'namespace'?: (string);
  'rules'?: (_ggen_marketplace_v1_PullRules | null);
  'after'?: (string);
  'historyId'?: (string);
  'minIndex'?: (number | string | Long);
  'consistency'?: (_ggen_marketplace_v1_Consistency);
}

export interface ListImagesRequest__Output {
  'namespace': (string);
  'rules': (_ggen_marketplace_v1_PullRules__Output | null);
  'after': (string);
  'historyId': (string);
  'minIndex': (number);
  'consistency': (_ggen_marketplace_v1_Consistency__Output);
}
