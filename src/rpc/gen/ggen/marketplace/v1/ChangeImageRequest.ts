// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.

import type { SignedStatement as _ggen_marketplace_v1_SignedStatement, SignedStatement__Output as _ggen_marketplace_v1_SignedStatement__Output } from '../../../ggen/marketplace/v1/SignedStatement.js';
import type { BlobUpload as _ggen_marketplace_v1_BlobUpload, BlobUpload__Output as _ggen_marketplace_v1_BlobUpload__Output } from '../../../ggen/marketplace/v1/BlobUpload.js';
import type { Long } from '@grpc/proto-loader';

export interface ChangeImageRequest {
  'statement'?: (_ggen_marketplace_v1_SignedStatement | null);
  'manifest'?: (Buffer | Uint8Array | string);
  'dryRun'?: (boolean);
  'sizeBytes'?: (number | string | Long);
  'createdAtMs'?: (number | string | Long);
  'upload'?: (_ggen_marketplace_v1_BlobUpload | null);
  'requestId'?: (Buffer | Uint8Array | string);
}

export interface ChangeImageRequest__Output {
  'statement': (_ggen_marketplace_v1_SignedStatement__Output | null);
  'manifest': (Buffer);
  'dryRun': (boolean);
  'sizeBytes': (number);
  'createdAtMs': (number);
  'upload': (_ggen_marketplace_v1_BlobUpload__Output | null);
  'requestId': (Buffer);
}
