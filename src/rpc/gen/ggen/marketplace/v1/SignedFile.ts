// Generated from proto/ggen/marketplace/v1/registry_service.proto by `npm run proto`; do not edit.

import type { Signature as _ggen_marketplace_v1_Signature, Signature__Output as _ggen_marketplace_v1_Signature__Output } from '../../../ggen/marketplace/v1/Signature.js';
import type { Long } from '@grpc/proto-loader';

export interface SignedFile {
  'name'?: (string);
  'sha256'?: (string);
  'sizeBytes'?: (number | string | Long);
  'signatures'?: (_ggen_marketplace_v1_Signature)[];
  'content'?: (Buffer | Uint8Array | string);
}

export interface SignedFile__Output {
  'name': (string);
  'sha256': (string);
  'sizeBytes': (number);
  'signatures': (_ggen_marketplace_v1_Signature__Output)[];
  'content': (Buffer);
}
