// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { CachedPackage as _ggen_marketplace_v1_CachedPackage, CachedPackage__Output as _ggen_marketplace_v1_CachedPackage__Output } from '../../../ggen/marketplace/v1/CachedPackage.js';
import type { Long } from '@grpc/proto-loader';

export interface ListUpstreamPackagesResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'packages'?: (_ggen_marketplace_v1_CachedPackage)[];
  'nextPageToken'?: (string);
}

export interface ListUpstreamPackagesResponse__Output {
  'index': (number);
  'historyId': (string);
  'packages': (_ggen_marketplace_v1_CachedPackage__Output)[];
  'nextPageToken': (string);
}
