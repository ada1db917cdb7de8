// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.

import type { TaggedImage as _ggen_marketplace_v1_TaggedImage, TaggedImage__Output as _ggen_marketplace_v1_TaggedImage__Output } from '../../../ggen/marketplace/v1/TaggedImage.js';
import type { ImageRepository as _ggen_marketplace_v1_ImageRepository, ImageRepository__Output as _ggen_marketplace_v1_ImageRepository__Output } from '../../../ggen/marketplace/v1/ImageRepository.js';
import type { Long } from '@grpc/proto-loader';

export interface ListImageTagsResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'tags'?: (_ggen_marketplace_v1_TaggedImage)[];
  'hasMore'?: (boolean);
  'repository'?: (_ggen_marketplace_v1_ImageRepository | null);
}

export interface ListImageTagsResponse__Output {
  'index': (number);
  'historyId': (string);
  'tags': (_ggen_marketplace_v1_TaggedImage__Output)[];
  'hasMore': (boolean);
  'repository': (_ggen_marketplace_v1_ImageRepository__Output | null);
}
