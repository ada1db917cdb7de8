// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.

import type { SsoRule as _ggen_marketplace_v1_SsoRule, SsoRule__Output as _ggen_marketplace_v1_SsoRule__Output } from '../../../ggen/marketplace/v1/SsoRule.js';
import type { NamespaceLink as _ggen_marketplace_v1_NamespaceLink, NamespaceLink__Output as _ggen_marketplace_v1_NamespaceLink__Output } from '../../../ggen/marketplace/v1/NamespaceLink.js';
import type { Long } from '@grpc/proto-loader';

export interface GetAccessSettingsResponse {
  'index'?: (number | string | Long);
  'historyId'?: (string);
  'ssoRules'?: (_ggen_marketplace_v1_SsoRule)[];
  'restrictedScopes'?: (string)[];
  'backupsConfirmed'?: (boolean);
  'links'?: (_ggen_marketplace_v1_NamespaceLink)[];
  'tokensConfirmed'?: (boolean);
}

export interface GetAccessSettingsResponse__Output {
  'index': (number);
  'historyId': (string);
  'ssoRules': (_ggen_marketplace_v1_SsoRule__Output)[];
  'restrictedScopes': (string)[];
  'backupsConfirmed': (boolean);
  'links': (_ggen_marketplace_v1_NamespaceLink__Output)[];
  'tokensConfirmed': (boolean);
}
