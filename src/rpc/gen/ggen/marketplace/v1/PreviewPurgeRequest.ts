// Generated from proto/ggen/marketplace/v1/policy_service.proto by `npm run proto`; do not edit.

import type { RetentionRule as _ggen_marketplace_v1_RetentionRule, RetentionRule__Output as _ggen_marketplace_v1_RetentionRule__Output } from '../../../ggen/marketplace/v1/RetentionRule.js';
import type { Consistency as _ggen_marketplace_v1_Consistency, Consistency__Output as _ggen_marketplace_v1_Consistency__Output } from '../../../ggen/marketplace/v1/Consistency.js';
import type { Long } from '@grpc/proto-loader';

export interface PreviewPurgeRequest {
  'namespace'?: (string);
  'purgePrereleasesDays'?: (number);
  'rule'?: (_ggen_marketplace_v1_RetentionRule | null);
  'ruleName'?: (string);
  'historyId'?: (string);
  'minIndex'?: (number | string | Long);
  'consistency'?: (_ggen_marketplace_v1_Consistency);
}

export interface PreviewPurgeRequest__Output {
  'namespace': (string);
  'purgePrereleasesDays': (number);
  'rule': (_ggen_marketplace_v1_RetentionRule__Output | null);
  'ruleName': (string);
  'historyId': (string);
  'minIndex': (number);
  'consistency': (_ggen_marketplace_v1_Consistency__Output);
}
