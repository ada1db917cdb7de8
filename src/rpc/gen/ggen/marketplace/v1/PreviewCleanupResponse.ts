// Generated from proto/ggen/marketplace/v1/policy_service.proto by `npm run proto`; do not edit.

import type { RemovableImage as _ggen_marketplace_v1_RemovableImage, RemovableImage__Output as _ggen_marketplace_v1_RemovableImage__Output } from '../../../ggen/marketplace/v1/RemovableImage.js';
import type { KeptImages as _ggen_marketplace_v1_KeptImages, KeptImages__Output as _ggen_marketplace_v1_KeptImages__Output } from '../../../ggen/marketplace/v1/KeptImages.js';
import type { Long } from '@grpc/proto-loader';

export interface PreviewCleanupResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'removals'?: (_ggen_marketplace_v1_RemovableImage)[];
  'tagCount'?: (number | string | Long);
  'manifestCount'?: (number | string | Long);
  'sizeBytes'?: (number | string | Long);
  'kept'?: (_ggen_marketplace_v1_KeptImages)[];
}

export interface PreviewCleanupResponse__Output {
  'index': (number);
  'historyId': (string);
  'removals': (_ggen_marketplace_v1_RemovableImage__Output)[];
  'tagCount': (number);
  'manifestCount': (number);
  'sizeBytes': (number);
  'kept': (_ggen_marketplace_v1_KeptImages__Output)[];
}
