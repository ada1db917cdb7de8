// Generated from proto/ggen/marketplace/v1/inventory_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface ReportDownloadsResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
}

export interface ReportDownloadsResponse__Output {
  'index': (number);
  'historyId': (string);
}
