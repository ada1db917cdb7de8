// Generated from proto/ggen/marketplace/v1/policy_service.proto by `npm run proto`; do not edit.

import type { RetentionRule as _ggen_marketplace_v1_RetentionRule, RetentionRule__Output as _ggen_marketplace_v1_RetentionRule__Output } from '../../../ggen/marketplace/v1/RetentionRule.js';
import type { CleanupRule as _ggen_marketplace_v1_CleanupRule, CleanupRule__Output as _ggen_marketplace_v1_CleanupRule__Output } from '../../../ggen/marketplace/v1/CleanupRule.js';
import type { PullRules as _ggen_marketplace_v1_PullRules, PullRules__Output as _ggen_marketplace_v1_PullRules__Output } from '../../../ggen/marketplace/v1/PullRules.js';
import type { AcceptedVulnerability as _ggen_marketplace_v1_AcceptedVulnerability, AcceptedVulnerability__Output as _ggen_marketplace_v1_AcceptedVulnerability__Output } from '../../../ggen/marketplace/v1/AcceptedVulnerability.js';
import type { LaterLink as _ggen_marketplace_v1_LaterLink, LaterLink__Output as _ggen_marketplace_v1_LaterLink__Output } from '../../../ggen/marketplace/v1/LaterLink.js';

export interface Policy {
  'namespace'?: (string);
  'purgePrereleasesDays'?: (number);
  'signersMin'?: (number);
  'licenses'?: (string)[];
  'names'?: (string)[];
  'required'?: (string)[];
  'minDependencyAgeDays'?: (number);
  'retentionRules'?: (_ggen_marketplace_v1_RetentionRule)[];
  'cleanupRules'?: (_ggen_marketplace_v1_CleanupRule)[];
  'immutableTags'?: (string)[];
  'replaceable'?: (string)[];
  'pull'?: (_ggen_marketplace_v1_PullRules | null);
  'accepted'?: (_ggen_marketplace_v1_AcceptedVulnerability)[];
  'withoutDownloadHistory'?: (boolean);
  'laterLinks'?: (_ggen_marketplace_v1_LaterLink)[];
}

export interface Policy__Output {
  'namespace': (string);
  'purgePrereleasesDays': (number);
  'signersMin': (number);
  'licenses': (string)[];
  'names': (string)[];
  'required': (string)[];
  'minDependencyAgeDays': (number);
  'retentionRules': (_ggen_marketplace_v1_RetentionRule__Output)[];
  'cleanupRules': (_ggen_marketplace_v1_CleanupRule__Output)[];
  'immutableTags': (string)[];
  'replaceable': (string)[];
  'pull': (_ggen_marketplace_v1_PullRules__Output | null);
  'accepted': (_ggen_marketplace_v1_AcceptedVulnerability__Output)[];
  'withoutDownloadHistory': (boolean);
  'laterLinks': (_ggen_marketplace_v1_LaterLink__Output)[];
}
