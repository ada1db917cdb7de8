// Generated from proto/ggen/marketplace/v1/registry_service.proto by `npm run proto`; do not edit.

import type { PackageVersion as _ggen_marketplace_v1_PackageVersion, PackageVersion__Output as _ggen_marketplace_v1_PackageVersion__Output } from '../../../ggen/marketplace/v1/PackageVersion.js';
import type { NpmManifest as _ggen_marketplace_v1_NpmManifest, NpmManifest__Output as _ggen_marketplace_v1_NpmManifest__Output } from '../../../ggen/marketplace/v1/NpmManifest.js';
import type { CargoManifest as _ggen_marketplace_v1_CargoManifest, CargoManifest__Output as _ggen_marketplace_v1_CargoManifest__Output } from '../../../ggen/marketplace/v1/CargoManifest.js';
import type { NpmSignature as _ggen_marketplace_v1_NpmSignature, NpmSignature__Output as _ggen_marketplace_v1_NpmSignature__Output } from '../../../ggen/marketplace/v1/NpmSignature.js';
import type { ReleaseFile as _ggen_marketplace_v1_ReleaseFile, ReleaseFile__Output as _ggen_marketplace_v1_ReleaseFile__Output } from '../../../ggen/marketplace/v1/ReleaseFile.js';

export interface DescribedVersion {
  'version'?: (_ggen_marketplace_v1_PackageVersion | null);
  'npm'?: (_ggen_marketplace_v1_NpmManifest | null);
  'cargo'?: (_ggen_marketplace_v1_CargoManifest | null);
  'npmSignature'?: (_ggen_marketplace_v1_NpmSignature | null);
  'npmManifest'?: (string);
  'publisher'?: (string);
  'isFromJob'?: (boolean);
  'files'?: (_ggen_marketplace_v1_ReleaseFile)[];
}

export interface DescribedVersion__Output {
  'version': (_ggen_marketplace_v1_PackageVersion__Output | null);
  'npm': (_ggen_marketplace_v1_NpmManifest__Output | null);
  'cargo': (_ggen_marketplace_v1_CargoManifest__Output | null);
  'npmSignature': (_ggen_marketplace_v1_NpmSignature__Output | null);
  'npmManifest': (string);
  'publisher': (string);
  'isFromJob': (boolean);
  'files': (_ggen_marketplace_v1_ReleaseFile__Output)[];
}
