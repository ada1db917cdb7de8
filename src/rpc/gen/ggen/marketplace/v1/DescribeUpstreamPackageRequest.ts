// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface DescribeUpstreamPackageRequest {
  'protocol'?: (string);
  'name'?: (string);
  'version'?: (string);
  'mayAsk'?: (boolean);
  'minIndex'?: (number | string | Long);
}

export interface DescribeUpstreamPackageRequest__Output {
  'protocol': (string);
  'name': (string);
  'version': (string);
  'mayAsk': (boolean);
  'minIndex': (number);
}
