// Generated from proto/ggen/marketplace/v1/registry_service.proto by `npm run proto`; do not edit.

import type { WatchChange as _ggen_marketplace_v1_WatchChange, WatchChange__Output as _ggen_marketplace_v1_WatchChange__Output } from '../../../ggen/marketplace/v1/WatchChange.js';
import type { Long } from '@grpc/proto-loader';

export interface ListChangesResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'changes'?: (_ggen_marketplace_v1_WatchChange)[];
  'complete'?: (boolean);
  'accessIndex'?: (number | string | Long);
  'packagesIndex'?: (number | string | Long);
  'takenDownAtMs'?: (number | string | Long);
  'hasNoUpstreams'?: (boolean);
}

export interface ListChangesResponse__Output {
  'index': (number);
  'historyId': (string);
  'changes': (_ggen_marketplace_v1_WatchChange__Output)[];
  'complete': (boolean);
  'accessIndex': (number);
  'packagesIndex': (number);
  'takenDownAtMs': (number);
  'hasNoUpstreams': (boolean);
}
