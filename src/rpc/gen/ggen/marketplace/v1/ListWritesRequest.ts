// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.

import type { Consistency as _ggen_marketplace_v1_Consistency, Consistency__Output as _ggen_marketplace_v1_Consistency__Output } from '../../../ggen/marketplace/v1/Consistency.js';
import type { Long } from '@grpc/proto-loader';

export interface ListWritesRequest {
  'pageSize'?: (number);
  'pageToken'?: (string);
  'account'?: (string);
  'action'?: (string);
  'scope'?: (string);
  'refused'?: (boolean);
  'sinceMs'?: (number | string | Long);
  'untilMs'?: (number | string | Long);
  'historyId'?: (string);
  'minIndex'?: (number | string | Long);
  'consistency'?: (_ggen_marketplace_v1_Consistency);
}

export interface ListWritesRequest__Output {
  'pageSize': (number);
  'pageToken': (string);
  'account': (string);
  'action': (string);
  'scope': (string);
  'refused': (boolean);
  'sinceMs': (number);
  'untilMs': (number);
  'historyId': (string);
  'minIndex': (number);
  'consistency': (_ggen_marketplace_v1_Consistency__Output);
}
