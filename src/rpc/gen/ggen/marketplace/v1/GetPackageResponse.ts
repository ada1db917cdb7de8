// Generated from proto/ggen/marketplace/v1/registry_service.proto by `npm run proto`; do not edit.

import type { PackageRef as _ggen_marketplace_v1_PackageRef, PackageRef__Output as _ggen_marketplace_v1_PackageRef__Output } from '../../../ggen/marketplace/v1/PackageRef.js';
import type { Tag as _ggen_marketplace_v1_Tag, Tag__Output as _ggen_marketplace_v1_Tag__Output } from '../../../ggen/marketplace/v1/Tag.js';
import type { PackageOwner as _ggen_marketplace_v1_PackageOwner, PackageOwner__Output as _ggen_marketplace_v1_PackageOwner__Output } from '../../../ggen/marketplace/v1/PackageOwner.js';
import type { DescribedVersion as _ggen_marketplace_v1_DescribedVersion, DescribedVersion__Output as _ggen_marketplace_v1_DescribedVersion__Output } from '../../../ggen/marketplace/v1/DescribedVersion.js';
import type { RoleOwner as _ggen_marketplace_v1_RoleOwner, RoleOwner__Output as _ggen_marketplace_v1_RoleOwner__Output } from '../../../ggen/marketplace/v1/RoleOwner.js';
import type { TakenDownCrate as _ggen_marketplace_v1_TakenDownCrate, TakenDownCrate__Output as _ggen_marketplace_v1_TakenDownCrate__Output } from '../../../ggen/marketplace/v1/TakenDownCrate.js';
import type { Long } from '@grpc/proto-loader';

export interface GetPackageResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'ref'?: (_ggen_marketplace_v1_PackageRef | null);
  'changedIndex'?: (number | string | Long);
  'tags'?: (_ggen_marketplace_v1_Tag)[];
  'owners'?: (_ggen_marketplace_v1_PackageOwner)[];
  'versions'?: (_ggen_marketplace_v1_DescribedVersion)[];
  'changedAtMs'?: (number | string | Long);
  'indexAliases'?: (string)[];
  'isUnhidden'?: (boolean);
  'restricted'?: (boolean);
  'roleOwners'?: (_ggen_marketplace_v1_RoleOwner)[];
  'takenDownCrates'?: (_ggen_marketplace_v1_TakenDownCrate)[];
  'isMerged'?: (boolean);
}

export interface GetPackageResponse__Output {
  'index': (number);
  'historyId': (string);
  'ref': (_ggen_marketplace_v1_PackageRef__Output | null);
  'changedIndex': (number);
  'tags': (_ggen_marketplace_v1_Tag__Output)[];
  'owners': (_ggen_marketplace_v1_PackageOwner__Output)[];
  'versions': (_ggen_marketplace_v1_DescribedVersion__Output)[];
  'changedAtMs': (number);
  'indexAliases': (string)[];
  'isUnhidden': (boolean);
  'restricted': (boolean);
  'roleOwners': (_ggen_marketplace_v1_RoleOwner__Output)[];
  'takenDownCrates': (_ggen_marketplace_v1_TakenDownCrate__Output)[];
  'isMerged': (boolean);
}
