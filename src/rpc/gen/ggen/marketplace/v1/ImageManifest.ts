// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.

import type { ImageDetails as _ggen_marketplace_v1_ImageDetails, ImageDetails__Output as _ggen_marketplace_v1_ImageDetails__Output } from '../../../ggen/marketplace/v1/ImageDetails.js';
import type { Long } from '@grpc/proto-loader';

export interface ImageManifest {
  'digest'?: (string);
  'mediaType'?: (string);
  'sizeBytes'?: (number | string | Long);
  'totalBytes'?: (number | string | Long);
  'artifactType'?: (string);
  'subject'?: (string);
  'parents'?: (number | string | Long);
  'tagCount'?: (number | string | Long);
  'keyId'?: (string);
  'pushedAtMs'?: (number | string | Long);
  'tags'?: (string)[];
  'annotations'?: (string);
  'account'?: (string);
  'details'?: (_ggen_marketplace_v1_ImageDetails | null);
}

export interface ImageManifest__Output {
  'digest': (string);
  'mediaType': (string);
  'sizeBytes': (number);
  'totalBytes': (number);
  'artifactType': (string);
  'subject': (string);
  'parents': (number);
  'tagCount': (number);
  'keyId': (string);
  'pushedAtMs': (number);
  'tags': (string)[];
  'annotations': (string);
  'account': (string);
  'details': (_ggen_marketplace_v1_ImageDetails__Output | null);
}
