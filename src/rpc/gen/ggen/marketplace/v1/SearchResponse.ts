// Generated from proto/ggen/marketplace/v1/search_service.proto by `npm run proto`; do not edit.

import type { SearchHit as _ggen_marketplace_v1_SearchHit, SearchHit__Output as _ggen_marketplace_v1_SearchHit__Output } from '../../../ggen/marketplace/v1/SearchHit.js';
import type { RepositoryHit as _ggen_marketplace_v1_RepositoryHit, RepositoryHit__Output as _ggen_marketplace_v1_RepositoryHit__Output } from '../../../ggen/marketplace/v1/RepositoryHit.js';
import type { Long } from '@grpc/proto-loader';

export interface SearchResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'hits'?: (_ggen_marketplace_v1_SearchHit)[];
  'total'?: (number | string | Long);
  'nextPageToken'?: (string);
  'relaxed'?: (boolean);
  'stateIndex'?: (number | string | Long);
  'read'?: (string);
  'repositories'?: (_ggen_marketplace_v1_RepositoryHit)[];
}

export interface SearchResponse__Output {
  'index': (number);
  'historyId': (string);
  'hits': (_ggen_marketplace_v1_SearchHit__Output)[];
  'total': (number);
  'nextPageToken': (string);
  'relaxed': (boolean);
  'stateIndex': (number);
  'read': (string);
  'repositories': (_ggen_marketplace_v1_RepositoryHit__Output)[];
}
