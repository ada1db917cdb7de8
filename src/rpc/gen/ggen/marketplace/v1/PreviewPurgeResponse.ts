// Generated from proto/ggen/marketplace/v1/policy_service.proto by `npm run proto`; do not edit.

import type { PurgeableVersion as _ggen_marketplace_v1_PurgeableVersion, PurgeableVersion__Output as _ggen_marketplace_v1_PurgeableVersion__Output } from '../../../ggen/marketplace/v1/PurgeableVersion.js';
import type { RetentionRule as _ggen_marketplace_v1_RetentionRule, RetentionRule__Output as _ggen_marketplace_v1_RetentionRule__Output } from '../../../ggen/marketplace/v1/RetentionRule.js';
import type { KeptVersions as _ggen_marketplace_v1_KeptVersions, KeptVersions__Output as _ggen_marketplace_v1_KeptVersions__Output } from '../../../ggen/marketplace/v1/KeptVersions.js';
import type { Long } from '@grpc/proto-loader';

export interface PreviewPurgeResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'versions'?: (_ggen_marketplace_v1_PurgeableVersion)[];
  'versionCount'?: (number | string | Long);
  'sizeBytes'?: (number | string | Long);
  'rules'?: (_ggen_marketplace_v1_RetentionRule)[];
  'kept'?: (_ggen_marketplace_v1_KeptVersions)[];
}

export interface PreviewPurgeResponse__Output {
  'index': (number);
  'historyId': (string);
  'versions': (_ggen_marketplace_v1_PurgeableVersion__Output)[];
  'versionCount': (number);
  'sizeBytes': (number);
  'rules': (_ggen_marketplace_v1_RetentionRule__Output)[];
  'kept': (_ggen_marketplace_v1_KeptVersions__Output)[];
}
