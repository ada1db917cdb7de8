// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.

import type { Upstream as _ggen_marketplace_v1_Upstream, Upstream__Output as _ggen_marketplace_v1_Upstream__Output } from '../../../ggen/marketplace/v1/Upstream.js';
import type { UpstreamRule as _ggen_marketplace_v1_UpstreamRule, UpstreamRule__Output as _ggen_marketplace_v1_UpstreamRule__Output } from '../../../ggen/marketplace/v1/UpstreamRule.js';
import type { SharedName as _ggen_marketplace_v1_SharedName, SharedName__Output as _ggen_marketplace_v1_SharedName__Output } from '../../../ggen/marketplace/v1/SharedName.js';
import type { UpstreamGroup as _ggen_marketplace_v1_UpstreamGroup, UpstreamGroup__Output as _ggen_marketplace_v1_UpstreamGroup__Output } from '../../../ggen/marketplace/v1/UpstreamGroup.js';
import type { MappedHost as _ggen_marketplace_v1_MappedHost, MappedHost__Output as _ggen_marketplace_v1_MappedHost__Output } from '../../../ggen/marketplace/v1/MappedHost.js';
import type { UnhiddenName as _ggen_marketplace_v1_UnhiddenName, UnhiddenName__Output as _ggen_marketplace_v1_UnhiddenName__Output } from '../../../ggen/marketplace/v1/UnhiddenName.js';
import type { Long } from '@grpc/proto-loader';

export interface ListUpstreamsResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'upstreams'?: (_ggen_marketplace_v1_Upstream)[];
  'reserved'?: (string)[];
  'rules'?: (_ggen_marketplace_v1_UpstreamRule)[];
  'indexAliases'?: (string)[];
  'sharedNames'?: (_ggen_marketplace_v1_SharedName)[];
  'groups'?: (_ggen_marketplace_v1_UpstreamGroup)[];
  'mappedHosts'?: (_ggen_marketplace_v1_MappedHost)[];
  'unhidden'?: (_ggen_marketplace_v1_UnhiddenName)[];
}

export interface ListUpstreamsResponse__Output {
  'index': (number);
  'historyId': (string);
  'upstreams': (_ggen_marketplace_v1_Upstream__Output)[];
  'reserved': (string)[];
  'rules': (_ggen_marketplace_v1_UpstreamRule__Output)[];
  'indexAliases': (string)[];
  'sharedNames': (_ggen_marketplace_v1_SharedName__Output)[];
  'groups': (_ggen_marketplace_v1_UpstreamGroup__Output)[];
  'mappedHosts': (_ggen_marketplace_v1_MappedHost__Output)[];
  'unhidden': (_ggen_marketplace_v1_UnhiddenName__Output)[];
}
