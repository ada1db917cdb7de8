// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.

import type { LinkExtension as _ggen_marketplace_v1_LinkExtension, LinkExtension__Output as _ggen_marketplace_v1_LinkExtension__Output } from '../../../ggen/marketplace/v1/LinkExtension.js';
import type { Long } from '@grpc/proto-loader';

export interface NamespaceLink {
  'prefix'?: (string);
  'namespace'?: (string);
  'index'?: (number | string | Long);
  'extension'?: (_ggen_marketplace_v1_LinkExtension | null);
}

export interface NamespaceLink__Output {
  'prefix': (string);
  'namespace': (string);
  'index': (number);
  'extension': (_ggen_marketplace_v1_LinkExtension__Output | null);
}
