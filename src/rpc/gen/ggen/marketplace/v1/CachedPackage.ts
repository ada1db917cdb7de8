// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { CachedAmount as _ggen_marketplace_v1_CachedAmount, CachedAmount__Output as _ggen_marketplace_v1_CachedAmount__Output } from '../../../ggen/marketplace/v1/CachedAmount.js';

export interface CachedPackage {
  'protocol'?: (string);
  'name'?: (string);
  'upstream'?: (string);
  'version'?: (string);
  'description'?: (string);
  'cached'?: (_ggen_marketplace_v1_CachedAmount | null);
}

export interface CachedPackage__Output {
  'protocol': (string);
  'name': (string);
  'upstream': (string);
  'version': (string);
  'description': (string);
  'cached': (_ggen_marketplace_v1_CachedAmount__Output | null);
}
