// Generated from proto/ggen/marketplace/v1/registry_service.proto by `npm run proto`; do not edit.

import type { PackageRef as _ggen_marketplace_v1_PackageRef, PackageRef__Output as _ggen_marketplace_v1_PackageRef__Output } from '../../../ggen/marketplace/v1/PackageRef.js';
import type { Consistency as _ggen_marketplace_v1_Consistency, Consistency__Output as _ggen_marketplace_v1_Consistency__Output } from '../../../ggen/marketplace/v1/Consistency.js';
import type { Long } from '@grpc/proto-loader';

export interface GetPackageRequest {
  'ref'?: (_ggen_marketplace_v1_PackageRef | null);
  'npmManifests'?: (boolean);
  'versions'?: (string)[];
  'indexMetadata'?: (boolean);
  'historyId'?: (string);
  'minIndex'?: (number | string | Long);
  'consistency'?: (_ggen_marketplace_v1_Consistency);
}

export interface GetPackageRequest__Output {
  'ref': (_ggen_marketplace_v1_PackageRef__Output | null);
  'npmManifests': (boolean);
  'versions': (string)[];
  'indexMetadata': (boolean);
  'historyId': (string);
  'minIndex': (number);
  'consistency': (_ggen_marketplace_v1_Consistency__Output);
}
