// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.

import type { KeptDigest as _ggen_marketplace_v1_KeptDigest, KeptDigest__Output as _ggen_marketplace_v1_KeptDigest__Output } from '../../../ggen/marketplace/v1/KeptDigest.js';
import type { Long } from '@grpc/proto-loader';

export interface PreviewImageTakedownResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'digest'?: (string);
  'reason'?: (string);
  'places'?: (string)[];
  'manifests'?: (string)[];
  'blobs'?: (string)[];
  'kept'?: (_ggen_marketplace_v1_KeptDigest)[];
  'namedBy'?: (string)[];
  'referrers'?: (string)[];
  'unusedBlobs'?: (string)[];
  'partial'?: (boolean);
}

export interface PreviewImageTakedownResponse__Output {
  'index': (number);
  'historyId': (string);
  'digest': (string);
  'reason': (string);
  'places': (string)[];
  'manifests': (string)[];
  'blobs': (string)[];
  'kept': (_ggen_marketplace_v1_KeptDigest__Output)[];
  'namedBy': (string)[];
  'referrers': (string)[];
  'unusedBlobs': (string)[];
  'partial': (boolean);
}
