// Generated from proto/ggen/marketplace/v1/registry_service.proto by `npm run proto`; do not edit.

import type { DayDownloads as _ggen_marketplace_v1_DayDownloads, DayDownloads__Output as _ggen_marketplace_v1_DayDownloads__Output } from '../../../ggen/marketplace/v1/DayDownloads.js';
import type { VersionDownloads as _ggen_marketplace_v1_VersionDownloads, VersionDownloads__Output as _ggen_marketplace_v1_VersionDownloads__Output } from '../../../ggen/marketplace/v1/VersionDownloads.js';
import type { ImageStats as _ggen_marketplace_v1_ImageStats, ImageStats__Output as _ggen_marketplace_v1_ImageStats__Output } from '../../../ggen/marketplace/v1/ImageStats.js';
import type { Long } from '@grpc/proto-loader';

export interface GetStatsResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'packages'?: (number | string | Long);
  'versions'?: (number | string | Long);
  'downloads'?: (number | string | Long);
  'days'?: (_ggen_marketplace_v1_DayDownloads)[];
  'versionDownloads'?: (_ggen_marketplace_v1_VersionDownloads)[];
  'images'?: (_ggen_marketplace_v1_ImageStats | null);
}

export interface GetStatsResponse__Output {
  'index': (number);
  'historyId': (string);
  'packages': (number);
  'versions': (number);
  'downloads': (number);
  'days': (_ggen_marketplace_v1_DayDownloads__Output)[];
  'versionDownloads': (_ggen_marketplace_v1_VersionDownloads__Output)[];
  'images': (_ggen_marketplace_v1_ImageStats__Output | null);
}
