// Generated from proto/ggen/marketplace/v1/registry_service.proto by `npm run proto`; do not edit.

import type { CargoManifest as _ggen_marketplace_v1_CargoManifest, CargoManifest__Output as _ggen_marketplace_v1_CargoManifest__Output } from '../../../ggen/marketplace/v1/CargoManifest.js';
import type { Long } from '@grpc/proto-loader';

export interface TakenDownCrate {
  'version'?: (string);
  'sha256'?: (string);
  'publishedAtMs'?: (number | string | Long);
  'cargo'?: (_ggen_marketplace_v1_CargoManifest | null);
}

export interface TakenDownCrate__Output {
  'version': (string);
  'sha256': (string);
  'publishedAtMs': (number);
  'cargo': (_ggen_marketplace_v1_CargoManifest__Output | null);
}
