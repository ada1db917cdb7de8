// Generated from proto/ggen/marketplace/v1/inventory_service.proto by `npm run proto`; do not edit.

import type { ImageStatus as _ggen_marketplace_v1_ImageStatus, ImageStatus__Output as _ggen_marketplace_v1_ImageStatus__Output } from '../../../ggen/marketplace/v1/ImageStatus.js';
import type { Long } from '@grpc/proto-loader';

export interface ListImagesResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'images'?: (_ggen_marketplace_v1_ImageStatus)[];
  'next'?: (string);
  'total'?: (number);
  'pendingRepositories'?: (number);
}

export interface ListImagesResponse__Output {
  'index': (number);
  'historyId': (string);
  'images': (_ggen_marketplace_v1_ImageStatus__Output)[];
  'next': (string);
  'total': (number);
  'pendingRepositories': (number);
}
