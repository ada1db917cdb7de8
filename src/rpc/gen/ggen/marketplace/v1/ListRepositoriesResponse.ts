// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.

import type { ImageRepository as _ggen_marketplace_v1_ImageRepository, ImageRepository__Output as _ggen_marketplace_v1_ImageRepository__Output } from '../../../ggen/marketplace/v1/ImageRepository.js';
import type { Long } from '@grpc/proto-loader';

export interface ListRepositoriesResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'repositories'?: (_ggen_marketplace_v1_ImageRepository)[];
  'hasMore'?: (boolean);
}

export interface ListRepositoriesResponse__Output {
  'index': (number);
  'historyId': (string);
  'repositories': (_ggen_marketplace_v1_ImageRepository__Output)[];
  'hasMore': (boolean);
}
