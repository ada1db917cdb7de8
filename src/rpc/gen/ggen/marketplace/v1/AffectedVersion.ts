// Generated from proto/ggen/marketplace/v1/inventory_service.proto by `npm run proto`; do not edit.

import type { Vulnerability as _ggen_marketplace_v1_Vulnerability, Vulnerability__Output as _ggen_marketplace_v1_Vulnerability__Output } from '../../../ggen/marketplace/v1/Vulnerability.js';
import type { Downloader as _ggen_marketplace_v1_Downloader, Downloader__Output as _ggen_marketplace_v1_Downloader__Output } from '../../../ggen/marketplace/v1/Downloader.js';

export interface AffectedVersion {
  'package'?: (string);
  'version'?: (string);
  'tags'?: (string)[];
  'source'?: (string);
  'matches'?: (_ggen_marketplace_v1_Vulnerability)[];
  'downloaders'?: (_ggen_marketplace_v1_Downloader)[];
  'moreDownloaders'?: (number);
}

export interface AffectedVersion__Output {
  'package': (string);
  'version': (string);
  'tags': (string)[];
  'source': (string);
  'matches': (_ggen_marketplace_v1_Vulnerability__Output)[];
  'downloaders': (_ggen_marketplace_v1_Downloader__Output)[];
  'moreDownloaders': (number);
}
