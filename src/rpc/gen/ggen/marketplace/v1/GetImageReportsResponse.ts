// Generated from proto/ggen/marketplace/v1/inventory_service.proto by `npm run proto`; do not edit.

import type { ImageReport as _ggen_marketplace_v1_ImageReport, ImageReport__Output as _ggen_marketplace_v1_ImageReport__Output } from '../../../ggen/marketplace/v1/ImageReport.js';
import type { Long } from '@grpc/proto-loader';

export interface GetImageReportsResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'reports'?: (_ggen_marketplace_v1_ImageReport)[];
  'refusal'?: (string);
  'pulls'?: (number | string | Long);
  'repositoryPulls'?: (number | string | Long);
  'immutableTags'?: (string)[];
}

export interface GetImageReportsResponse__Output {
  'index': (number);
  'historyId': (string);
  'reports': (_ggen_marketplace_v1_ImageReport__Output)[];
  'refusal': (string);
  'pulls': (number);
  'repositoryPulls': (number);
  'immutableTags': (string)[];
}
