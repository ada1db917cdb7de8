// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface FetchUpstreamVersionRequest {
  'protocol'?: (string);
  'name'?: (string);
  'version'?: (string);
  'minIndex'?: (number | string | Long);
  'acceptsPending'?: (boolean);
  'waitsUntilStored'?: (boolean);
}

export interface FetchUpstreamVersionRequest__Output {
  'protocol': (string);
  'name': (string);
  'version': (string);
  'minIndex': (number);
  'acceptsPending': (boolean);
  'waitsUntilStored': (boolean);
}
