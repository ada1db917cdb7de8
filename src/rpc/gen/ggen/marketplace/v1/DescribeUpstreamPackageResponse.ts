// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { UpstreamVersion as _ggen_marketplace_v1_UpstreamVersion, UpstreamVersion__Output as _ggen_marketplace_v1_UpstreamVersion__Output } from '../../../ggen/marketplace/v1/UpstreamVersion.js';

export interface DescribeUpstreamPackageResponse {
  'upstream'?: (string);
  'failure'?: (string);
  'isComplete'?: (boolean);
  'versions'?: (_ggen_marketplace_v1_UpstreamVersion)[];
  'version'?: (string);
  'manifest'?: (string);
}

export interface DescribeUpstreamPackageResponse__Output {
  'upstream': (string);
  'failure': (string);
  'isComplete': (boolean);
  'versions': (_ggen_marketplace_v1_UpstreamVersion__Output)[];
  'version': (string);
  'manifest': (string);
}
