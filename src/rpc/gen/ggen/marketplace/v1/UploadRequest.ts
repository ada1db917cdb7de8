// Generated from proto/ggen/marketplace/v1/package_store_service.proto by `npm run proto`; do not edit.

import type { UploadHeader as _ggen_marketplace_v1_UploadHeader, UploadHeader__Output as _ggen_marketplace_v1_UploadHeader__Output } from '../../../ggen/marketplace/v1/UploadHeader.js';
import type { UploadTrailer as _ggen_marketplace_v1_UploadTrailer, UploadTrailer__Output as _ggen_marketplace_v1_UploadTrailer__Output } from '../../../ggen/marketplace/v1/UploadTrailer.js';

export interface UploadRequest {
  'header'?: (_ggen_marketplace_v1_UploadHeader | null);
  'chunk'?: (Buffer | Uint8Array | string);
  'trailer'?: (_ggen_marketplace_v1_UploadTrailer | null);
  'part'?: "header"|"chunk"|"trailer";
}

export interface UploadRequest__Output {
  'header'?: (_ggen_marketplace_v1_UploadHeader__Output | null);
  'chunk'?: (Buffer);
  'trailer'?: (_ggen_marketplace_v1_UploadTrailer__Output | null);
  'part'?: "header"|"chunk"|"trailer";
}
