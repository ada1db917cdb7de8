// Generated from proto/ggen/marketplace/v1/policy_service.proto by `npm run proto`; do not edit.

import type { PackageId as _ggen_marketplace_v1_PackageId, PackageId__Output as _ggen_marketplace_v1_PackageId__Output } from '../../../ggen/marketplace/v1/PackageId.js';
import type { Long } from '@grpc/proto-loader';

export interface PurgeableVersion {
  'id'?: (_ggen_marketplace_v1_PackageId | null);
  'sizeBytes'?: (number | string | Long);
  'publishedAtMs'?: (number | string | Long);
  'rule'?: (string);
}

export interface PurgeableVersion__Output {
  'id': (_ggen_marketplace_v1_PackageId__Output | null);
  'sizeBytes': (number);
  'publishedAtMs': (number);
  'rule': (string);
}
