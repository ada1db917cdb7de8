// Generated from proto/ggen/marketplace/v1/search_service.proto by `npm run proto`; do not edit.

import type { ImageRepository as _ggen_marketplace_v1_ImageRepository, ImageRepository__Output as _ggen_marketplace_v1_ImageRepository__Output } from '../../../ggen/marketplace/v1/ImageRepository.js';
import type { ScoreParts as _ggen_marketplace_v1_ScoreParts, ScoreParts__Output as _ggen_marketplace_v1_ScoreParts__Output } from '../../../ggen/marketplace/v1/ScoreParts.js';
import type { Highlight as _ggen_marketplace_v1_Highlight, Highlight__Output as _ggen_marketplace_v1_Highlight__Output } from '../../../ggen/marketplace/v1/Highlight.js';

export interface RepositoryHit {
  'repository'?: (_ggen_marketplace_v1_ImageRepository | null);
  'position'?: (number);
  'score'?: (number | string);
  'scoreParts'?: (_ggen_marketplace_v1_ScoreParts | null);
  'highlight'?: (_ggen_marketplace_v1_Highlight | null);
}

export interface RepositoryHit__Output {
  'repository': (_ggen_marketplace_v1_ImageRepository__Output | null);
  'position': (number);
  'score': (number);
  'scoreParts': (_ggen_marketplace_v1_ScoreParts__Output | null);
  'highlight': (_ggen_marketplace_v1_Highlight__Output | null);
}
