// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.

import type { ImageManifest as _ggen_marketplace_v1_ImageManifest, ImageManifest__Output as _ggen_marketplace_v1_ImageManifest__Output } from '../../../ggen/marketplace/v1/ImageManifest.js';
import type { Long } from '@grpc/proto-loader';

export interface GetManifestResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'manifest'?: (_ggen_marketplace_v1_ImageManifest | null);
  'content'?: (Buffer | Uint8Array | string);
}

export interface GetManifestResponse__Output {
  'index': (number);
  'historyId': (string);
  'manifest': (_ggen_marketplace_v1_ImageManifest__Output | null);
  'content': (Buffer);
}
