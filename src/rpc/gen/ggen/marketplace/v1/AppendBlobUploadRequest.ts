// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.

import type { BlobUploadRequest as _ggen_marketplace_v1_BlobUploadRequest, BlobUploadRequest__Output as _ggen_marketplace_v1_BlobUploadRequest__Output } from '../../../ggen/marketplace/v1/BlobUploadRequest.js';
import type { AppendBlobUploadTrailer as _ggen_marketplace_v1_AppendBlobUploadTrailer, AppendBlobUploadTrailer__Output as _ggen_marketplace_v1_AppendBlobUploadTrailer__Output } from '../../../ggen/marketplace/v1/AppendBlobUploadTrailer.js';

export interface AppendBlobUploadRequest {
  'header'?: (_ggen_marketplace_v1_BlobUploadRequest | null);
  'chunk'?: (Buffer | Uint8Array | string);
  'trailer'?: (_ggen_marketplace_v1_AppendBlobUploadTrailer | null);
  'part'?: "header"|"chunk"|"trailer";
}

export interface AppendBlobUploadRequest__Output {
  'header'?: (_ggen_marketplace_v1_BlobUploadRequest__Output | null);
  'chunk'?: (Buffer);
  'trailer'?: (_ggen_marketplace_v1_AppendBlobUploadTrailer__Output | null);
  'part'?: "header"|"chunk"|"trailer";
}
