// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { HiddenVersion as _ggen_marketplace_v1_HiddenVersion, HiddenVersion__Output as _ggen_marketplace_v1_HiddenVersion__Output } from '../../../ggen/marketplace/v1/HiddenVersion.js';
import type { KeptVersion as _ggen_marketplace_v1_KeptVersion, KeptVersion__Output as _ggen_marketplace_v1_KeptVersion__Output } from '../../../ggen/marketplace/v1/KeptVersion.js';
import type { Long } from '@grpc/proto-loader';

export interface FindUpstreamPackageResponse {
  'revision'?: (string);
  'unchanged'?: (boolean);
  'document'?: (Buffer | Uint8Array | string);
  'hidden'?: (_ggen_marketplace_v1_HiddenVersion)[];
  'kept'?: (_ggen_marketplace_v1_KeptVersion)[];
  'stale'?: (boolean);
  'withdrawn'?: (string)[];
  'failure'?: (string);
  'documentBytes'?: (number | string | Long);
  'yanked'?: (_ggen_marketplace_v1_KeptVersion)[];
  'status'?: (string);
  'hasOwnVersions'?: (boolean);
}

export interface FindUpstreamPackageResponse__Output {
  'revision': (string);
  'unchanged': (boolean);
  'document': (Buffer);
  'hidden': (_ggen_marketplace_v1_HiddenVersion__Output)[];
  'kept': (_ggen_marketplace_v1_KeptVersion__Output)[];
  'stale': (boolean);
  'withdrawn': (string)[];
  'failure': (string);
  'documentBytes': (number);
  'yanked': (_ggen_marketplace_v1_KeptVersion__Output)[];
  'status': (string);
  'hasOwnVersions': (boolean);
}
