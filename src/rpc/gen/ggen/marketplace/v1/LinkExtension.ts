// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface LinkExtension {
  'index'?: (number | string | Long);
  'untilIndex'?: (number | string | Long);
}

export interface LinkExtension__Output {
  'index': (number);
  'untilIndex': (number);
}
