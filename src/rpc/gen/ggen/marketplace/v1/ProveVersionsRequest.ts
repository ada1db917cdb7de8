// Generated from proto/ggen/marketplace/v1/transparency_service.proto by `npm run proto`; do not edit.

import type { PackageId as _ggen_marketplace_v1_PackageId, PackageId__Output as _ggen_marketplace_v1_PackageId__Output } from '../../../ggen/marketplace/v1/PackageId.js';
import type { Long } from '@grpc/proto-loader';

export interface ProveVersionsRequest {
  'ids'?: (_ggen_marketplace_v1_PackageId)[];
  'knownSize'?: (number | string | Long);
  'witnessed'?: (boolean);
  'fileNames'?: (string)[];
}

export interface ProveVersionsRequest__Output {
  'ids': (_ggen_marketplace_v1_PackageId__Output)[];
  'knownSize': (number);
  'witnessed': (boolean);
  'fileNames': (string)[];
}
