// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.

import type { PackageId as _ggen_marketplace_v1_PackageId, PackageId__Output as _ggen_marketplace_v1_PackageId__Output } from '../../../ggen/marketplace/v1/PackageId.js';
import type { AccountKey as _ggen_marketplace_v1_AccountKey, AccountKey__Output as _ggen_marketplace_v1_AccountKey__Output } from '../../../ggen/marketplace/v1/AccountKey.js';
import type { AccountRole as _ggen_marketplace_v1_AccountRole, AccountRole__Output as _ggen_marketplace_v1_AccountRole__Output } from '../../../ggen/marketplace/v1/AccountRole.js';
import type { AccountIdentity as _ggen_marketplace_v1_AccountIdentity, AccountIdentity__Output as _ggen_marketplace_v1_AccountIdentity__Output } from '../../../ggen/marketplace/v1/AccountIdentity.js';
import type { NamedFile as _ggen_marketplace_v1_NamedFile, NamedFile__Output as _ggen_marketplace_v1_NamedFile__Output } from '../../../ggen/marketplace/v1/NamedFile.js';
import type { Long } from '@grpc/proto-loader';

export interface PreviewRevocationResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'versions'?: (_ggen_marketplace_v1_PackageId)[];
  'versionCount'?: (number | string | Long);
  'accounts'?: (string)[];
  'keys'?: (_ggen_marketplace_v1_AccountKey)[];
  'roles'?: (_ggen_marketplace_v1_AccountRole)[];
  'known'?: (boolean);
  'identities'?: (_ggen_marketplace_v1_AccountIdentity)[];
  'files'?: (_ggen_marketplace_v1_NamedFile)[];
  'fileCount'?: (number | string | Long);
  'images'?: (string)[];
  'imageCount'?: (number | string | Long);
}

export interface PreviewRevocationResponse__Output {
  'index': (number);
  'historyId': (string);
  'versions': (_ggen_marketplace_v1_PackageId__Output)[];
  'versionCount': (number);
  'accounts': (string)[];
  'keys': (_ggen_marketplace_v1_AccountKey__Output)[];
  'roles': (_ggen_marketplace_v1_AccountRole__Output)[];
  'known': (boolean);
  'identities': (_ggen_marketplace_v1_AccountIdentity__Output)[];
  'files': (_ggen_marketplace_v1_NamedFile__Output)[];
  'fileCount': (number);
  'images': (string)[];
  'imageCount': (number);
}
