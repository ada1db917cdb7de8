//! Order of hits: score descending, then name, then key. Exact matches add whole points to a score below 1, so they
//! are always first.

use std::cmp::Ordering;
use std::io;
use std::sync::Arc;

use serde::Serialize;
use tantivy::collector::{Collector, SegmentCollector};
use tantivy::columnar::StrColumn;
use tantivy::schema::IndexRecordOption;
use tantivy::{DocId, DocSet, Score, SegmentOrdinal, SegmentReader, TERMINATED, TantivyError, Term};

use crate::merits::{Merits, SegmentMerits};

/// What a name of one word adds to a text score, as a share of it; half of that with two words. `express` is more often meant than
/// `express-session-file`.
const SHORT_NAME_SHARE: f32 = 0.3;
/// A package that is so much older than the newest one is half as recent.
const RECENCY_HALF_MS: f32 = 365.0 * 86_400_000.0;
const EXACT_NAME_POINTS: f32 = 1.0;
const EXACT_KEY_POINTS: f32 = 2.0;

/// One hit with what orders it.
#[derive(Debug, Clone, PartialEq)]
pub struct Ranked {
    pub score: f32,
    /// See [`crate::document::order_of`].
    pub order: String,
    /// What the score is made of, where that was asked for.
    pub parts: Option<Parts>,
}

/// What each part adds to a score. What is missing from the sum are the points of an exact match.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
pub struct Parts {
    pub relevance: f32,
    pub popularity: f32,
    pub quality: f32,
    pub recency: f32,
}

impl Ranked {
    /// Best first.
    pub fn compare(&self, other: &Self) -> Ordering {
        other.score.total_cmp(&self.score).then_with(|| self.order.cmp(&other.order))
    }
}

/// The best hits behind a place, and how many match in all.
#[derive(Debug, Default, PartialEq)]
pub struct Ranking {
    pub hits: Vec<Ranked>,
    pub total: usize,
}

/// How much each part counts; together 1 at most.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Weights {
    pub relevance: f32,
    pub popularity: f32,
    pub quality: f32,
    pub recency: f32,
    /// A text score `s` has no upper bound. The fit `s / (s + this)` has.
    pub text_score_half: f32,
    pub prefers_short_names: bool,
}

impl Weights {
    pub const ALL: Self = Self {
        relevance: 0.5,
        popularity: 0.2,
        quality: 0.2,
        recency: 0.1,
        text_score_half: 1.0,
        prefers_short_names: true,
    };
    /// For sums of BM25.
    pub const RELEVANCE: Self = Self {
        relevance: 1.0,
        popularity: 0.0,
        quality: 0.0,
        recency: 0.0,
        text_score_half: 40.0,
        prefers_short_names: false,
    };
}

pub struct Ranker {
    pub weights: Weights,
    pub merits: Arc<Merits>,
    /// What recency is measured from.
    pub newest_ms: u64,
    pub explain: bool,
    pub limit: usize,
    pub after: Option<Ranked>,
    pub exact_key: Term,
    pub exact_name: Term,
}

impl Collector for Ranker {
    type Fruit = Ranking;
    type Child = SegmentRanker;

    fn for_segment(&self, _: SegmentOrdinal, segment: &SegmentReader) -> tantivy::Result<SegmentRanker> {
        let merits = self.merits.of(segment)?;
        let after = match &self.after {
            None => None,
            Some(after) => Some((after.score, first_ordinal_after(&merits.order, &after.order)?)),
        };
        Ok(SegmentRanker {
            weights: self.weights,
            merits,
            newest_ms: self.newest_ms,
            exact_key: documents_with(segment, &self.exact_key)?,
            exact_name: documents_with(segment, &self.exact_name)?,
            after,
            limit: self.limit,
            best: Vec::new(),
            floor: None,
            total: 0,
            failure: None,
        })
    }

    fn requires_scoring(&self) -> bool {
        true
    }

    fn merge_fruits(&self, segments: Vec<tantivy::Result<SegmentRanker>>) -> tantivy::Result<Ranking> {
        let segments = segments.into_iter().collect::<tantivy::Result<Vec<_>>>()?;
        let mut scores: Vec<f32> =
            segments.iter().flat_map(|segment| &segment.best).map(|(score, ..)| *score).collect();
        scores.sort_unstable_by(|left, right| right.total_cmp(left));
        // Reading the order of a hit takes long. Only those that may be among the best need it.
        let floor = scores.get(self.limit - 1).copied().unwrap_or(f32::MIN);
        let mut hits = Vec::with_capacity(self.limit);
        for segment in &segments {
            hits.append(&mut segment.ranked(floor, self.explain)?);
        }
        hits.sort_by(Ranked::compare);
        hits.truncate(self.limit);
        Ok(Ranking { hits, total: segments.iter().map(|segment| segment.total).sum() })
    }
}

/// Score, ordinal of the order, document, text score.
type Best = (f32, u64, DocId, Score);

/// Works on ordinals: inside one segment they sort as the strings do.
pub struct SegmentRanker {
    weights: Weights,
    merits: Arc<SegmentMerits>,
    newest_ms: u64,
    exact_key: Vec<DocId>,
    exact_name: Vec<DocId>,
    /// Score of the place, and the first ordinal that lies behind it at the same score.
    after: Option<(f32, u64)>,
    limit: usize,
    best: Vec<Best>,
    /// The worst of the best, once there are `limit` of them.
    floor: Option<f32>,
    total: usize,
    failure: Option<TantivyError>,
}

impl SegmentCollector for SegmentRanker {
    type Fruit = tantivy::Result<Self>;

    #[inline]
    fn collect(&mut self, document: DocId, text_score: Score) {
        self.total += 1;
        let (points, fit) = (self.points(document), self.fit(document, text_score));
        let known = self.relevance(text_score) + self.popularity(document) + self.quality(document);
        // Most matches would not be among the best even if they were new, so their age is never read.
        if self.floor.is_none_or(|floor| points + fit * (known + self.weights.recency) >= floor) {
            self.consider(document, points + fit * (known + self.recency(document)), text_score);
        }
    }

    fn harvest(mut self) -> tantivy::Result<Self> {
        if let Some(failure) = self.failure {
            return Err(failure);
        }
        self.best.sort_unstable_by(better);
        self.best.truncate(self.limit);
        Ok(self)
    }
}

impl SegmentRanker {
    fn consider(&mut self, document: DocId, score: f32, text_score: Score) {
        if self.floor.is_some_and(|floor| score < floor) || self.after.is_some_and(|(place, _)| score > place) {
            return;
        }
        let Some(ordinal) = self.merits.order.ords().first(document) else {
            self.failure = Some(TantivyError::SchemaError(format!("document {document} has no order")));
            return;
        };
        if self.after.is_some_and(|(place, first)| score == place && ordinal < first) {
            return;
        }
        self.best.push((score, ordinal, document, text_score));
        if self.best.len() >= self.limit * 2 {
            self.prune();
        }
    }

    /// The hits with at least this score. Their orders are read in one pass, because each lookup decodes a block from its beginning.
    fn ranked(&self, floor: f32, explain: bool) -> tantivy::Result<Vec<Ranked>> {
        let mut best: Vec<&Best> = self.best.iter().filter(|(score, ..)| *score >= floor).collect();
        best.sort_unstable_by_key(|(_, ordinal, ..)| *ordinal);
        let mut hits = Vec::with_capacity(best.len());
        let ordinals = best.iter().map(|(_, ordinal, ..)| *ordinal);
        let has_all = self.merits.order.dictionary().sorted_ords_to_term_cb(ordinals, |order| {
            let (score, _, document, text_score) = *best[hits.len()];
            let order = String::from_utf8(order.to_vec()).map_err(io::Error::other)?;
            hits.push(Ranked { score, order, parts: explain.then(|| self.parts(document, text_score)) });
            Ok(())
        })?;
        if !has_all {
            return Err(io::Error::new(io::ErrorKind::InvalidData, format!("no order {}", best[hits.len()].1)).into());
        }
        Ok(hits)
    }

    #[inline]
    fn points(&self, document: DocId) -> f32 {
        if self.exact_key.binary_search(&document).is_ok() {
            EXACT_KEY_POINTS
        } else if self.exact_name.binary_search(&document).is_ok() {
            EXACT_NAME_POINTS
        } else {
            0.0
        }
    }

    /// How well the words fit, up to 1. It scales all parts of a score, so that popularity cannot lift a package that hardly fits.
    #[inline]
    fn fit(&self, document: DocId, mut text_score: Score) -> f32 {
        // Without a text, all fit.
        if text_score == 0.0 {
            return 1.0;
        }
        if self.weights.prefers_short_names {
            text_score *= 1.0 + SHORT_NAME_SHARE / f32::from(self.merits.name_words[document as usize]);
        }
        text_score / (text_score + self.weights.text_score_half)
    }

    #[inline]
    fn relevance(&self, text_score: Score) -> f32 {
        if text_score == 0.0 { 0.0 } else { self.weights.relevance }
    }

    #[inline]
    fn popularity(&self, document: DocId) -> f32 {
        self.weights.popularity * self.merits.popularity[document as usize]
    }

    #[inline]
    fn quality(&self, document: DocId) -> f32 {
        self.weights.quality * self.merits.quality[document as usize]
    }

    /// Never above its weight, also when rounded.
    fn recency(&self, document: DocId) -> f32 {
        let age_ms = self.newest_ms.saturating_sub(self.merits.published_at.first(document).unwrap_or(0)) as f32;
        self.weights.recency * (RECENCY_HALF_MS / (RECENCY_HALF_MS + age_ms))
    }

    fn parts(&self, document: DocId, text_score: Score) -> Parts {
        let fit = self.fit(document, text_score);
        Parts {
            relevance: fit * self.relevance(text_score),
            popularity: fit * self.popularity(document),
            quality: fit * self.quality(document),
            recency: fit * self.recency(document),
        }
    }

    fn prune(&mut self) {
        self.best.select_nth_unstable_by(self.limit - 1, better);
        self.best.truncate(self.limit);
        self.floor = self.best.last().map(|(score, ..)| *score);
    }
}

fn better(left: &Best, right: &Best) -> Ordering {
    right.0.total_cmp(&left.0).then_with(|| left.1.cmp(&right.1))
}

fn first_ordinal_after(order: &StrColumn, text: &str) -> tantivy::Result<u64> {
    use tantivy::columnar::TermOrdHit;
    Ok(match order.dictionary().term_ord_or_next(text.as_bytes())? {
        TermOrdHit::Exact(ordinal) => ordinal + 1,
        TermOrdHit::Next(ordinal) => ordinal,
    })
}

/// Sorted. Includes deleted ones.
pub fn documents_with(segment: &SegmentReader, term: &Term) -> tantivy::Result<Vec<DocId>> {
    let mut found = Vec::new();
    let index = segment.inverted_index(term.field())?;
    if let Some(mut postings) = index.read_postings(term, IndexRecordOption::Basic)? {
        while postings.doc() != TERMINATED {
            found.push(postings.doc());
            postings.advance();
        }
    }
    Ok(found)
}
