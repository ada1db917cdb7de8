// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.

import type { ImageDetails as _ggen_marketplace_v1_ImageDetails, ImageDetails__Output as _ggen_marketplace_v1_ImageDetails__Output } from '../../../ggen/marketplace/v1/ImageDetails.js';
import type { Long } from '@grpc/proto-loader';

export interface ImageRepository {
  'repository'?: (string);
  'manifests'?: (number | string | Long);
  'tags'?: (number | string | Long);
  'sizeBytes'?: (number | string | Long);
  'changedAtMs'?: (number | string | Long);
  'lastTag'?: (string);
  'pulls'?: (number | string | Long);
  'shownTag'?: (string);
  'details'?: (_ggen_marketplace_v1_ImageDetails | null);
}

export interface ImageRepository__Output {
  'repository': (string);
  'manifests': (number);
  'tags': (number);
  'sizeBytes': (number);
  'changedAtMs': (number);
  'lastTag': (string);
  'pulls': (number);
  'shownTag': (string);
  'details': (_ggen_marketplace_v1_ImageDetails__Output | null);
}
