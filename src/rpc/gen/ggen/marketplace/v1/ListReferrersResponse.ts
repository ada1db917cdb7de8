// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.

import type { ImageManifest as _ggen_marketplace_v1_ImageManifest, ImageManifest__Output as _ggen_marketplace_v1_ImageManifest__Output } from '../../../ggen/marketplace/v1/ImageManifest.js';
import type { Long } from '@grpc/proto-loader';

export interface ListReferrersResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'manifests'?: (_ggen_marketplace_v1_ImageManifest)[];
  'hasMore'?: (boolean);
}

export interface ListReferrersResponse__Output {
  'index': (number);
  'historyId': (string);
  'manifests': (_ggen_marketplace_v1_ImageManifest__Output)[];
  'hasMore': (boolean);
}
