// Generated from proto/ggen/marketplace/v1/registry_service.proto by `npm run proto`; do not edit.

import type { ZipMember as _ggen_marketplace_v1_ZipMember, ZipMember__Output as _ggen_marketplace_v1_ZipMember__Output } from '../../../ggen/marketplace/v1/ZipMember.js';

export interface PypiFileMetadata {
  'requiresPython'?: (string);
  'coreMetadata'?: (_ggen_marketplace_v1_ZipMember | null);
}

export interface PypiFileMetadata__Output {
  'requiresPython': (string);
  'coreMetadata': (_ggen_marketplace_v1_ZipMember__Output | null);
}
