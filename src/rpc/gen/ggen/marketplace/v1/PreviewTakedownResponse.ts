// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.

import type { TakedownTarget as _ggen_marketplace_v1_TakedownTarget, TakedownTarget__Output as _ggen_marketplace_v1_TakedownTarget__Output } from '../../../ggen/marketplace/v1/TakedownTarget.js';
import type { DependentVersion as _ggen_marketplace_v1_DependentVersion, DependentVersion__Output as _ggen_marketplace_v1_DependentVersion__Output } from '../../../ggen/marketplace/v1/DependentVersion.js';
import type { NamedFile as _ggen_marketplace_v1_NamedFile, NamedFile__Output as _ggen_marketplace_v1_NamedFile__Output } from '../../../ggen/marketplace/v1/NamedFile.js';
import type { Long } from '@grpc/proto-loader';

export interface PreviewTakedownResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'target'?: (_ggen_marketplace_v1_TakedownTarget | null);
  'sha256'?: (string);
  'reason'?: (string);
  'dependents'?: (_ggen_marketplace_v1_DependentVersion)[];
  'sameArchive'?: (_ggen_marketplace_v1_TakedownTarget)[];
  'sameReadme'?: (_ggen_marketplace_v1_TakedownTarget)[];
  'partial'?: (boolean);
  'description'?: (string);
  'files'?: (_ggen_marketplace_v1_NamedFile)[];
  'sameBlobs'?: (string)[];
}

export interface PreviewTakedownResponse__Output {
  'index': (number);
  'historyId': (string);
  'target': (_ggen_marketplace_v1_TakedownTarget__Output | null);
  'sha256': (string);
  'reason': (string);
  'dependents': (_ggen_marketplace_v1_DependentVersion__Output)[];
  'sameArchive': (_ggen_marketplace_v1_TakedownTarget__Output)[];
  'sameReadme': (_ggen_marketplace_v1_TakedownTarget__Output)[];
  'partial': (boolean);
  'description': (string);
  'files': (_ggen_marketplace_v1_NamedFile__Output)[];
  'sameBlobs': (string)[];
}
