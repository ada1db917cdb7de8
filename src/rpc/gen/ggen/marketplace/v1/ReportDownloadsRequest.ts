// Generated from proto/ggen/marketplace/v1/inventory_service.proto by `npm run proto`; do not edit.

import type { ReportedPulls as _ggen_marketplace_v1_ReportedPulls, ReportedPulls__Output as _ggen_marketplace_v1_ReportedPulls__Output } from '../../../ggen/marketplace/v1/ReportedPulls.js';

export interface ReportDownloadsRequest {
  'files'?: (string)[];
  'pulls'?: (_ggen_marketplace_v1_ReportedPulls)[];
  'oldAddresses'?: (string)[];
}

export interface ReportDownloadsRequest__Output {
  'files': (string)[];
  'pulls': (_ggen_marketplace_v1_ReportedPulls__Output)[];
  'oldAddresses': (string)[];
}
