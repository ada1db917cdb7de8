// Generated from proto/ggen/marketplace/v1/policy_service.proto by `npm run proto`; do not edit.

import type { CleanupRule as _ggen_marketplace_v1_CleanupRule, CleanupRule__Output as _ggen_marketplace_v1_CleanupRule__Output } from '../../../ggen/marketplace/v1/CleanupRule.js';
import type { Consistency as _ggen_marketplace_v1_Consistency, Consistency__Output as _ggen_marketplace_v1_Consistency__Output } from '../../../ggen/marketplace/v1/Consistency.js';
import type { Long } from '@grpc/proto-loader';

export interface PreviewCleanupRequest {
  'namespace'?: (string);
  'rule'?: (_ggen_marketplace_v1_CleanupRule | null);
  'ruleName'?: (string);
  'historyId'?: (string);
  'minIndex'?: (number | string | Long);
  'consistency'?: (_ggen_marketplace_v1_Consistency);
}

export interface PreviewCleanupRequest__Output {
  'namespace': (string);
  'rule': (_ggen_marketplace_v1_CleanupRule__Output | null);
  'ruleName': (string);
  'historyId': (string);
  'minIndex': (number);
  'consistency': (_ggen_marketplace_v1_Consistency__Output);
}
