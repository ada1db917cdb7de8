//! What reads the index. Each leaf goes through a segment once, from its first window to its last.

use tantivy::fieldnorm::FieldNormReader;
use tantivy::postings::{BlockSegmentPostings, TermInfo};
use tantivy::query::{Bm25StatisticsProvider, Bm25Weight, EmptyScorer, EnableScoring, Query, Scorer, Weight};
use tantivy::schema::{Field, IndexRecordOption};
use tantivy::{DocId, SegmentReader, TERMINATED, Term};

use super::window::{Places, Scores, WINDOW_DOCUMENTS};
use crate::visible::Visible;

/// The posting lists of one term.
pub struct TermLeaf {
    /// How many have the term, in all segments.
    pub documents: u64,
    field: Field,
    /// By segment.
    lists: Vec<Option<TermInfo>>,
    /// Absent if nobody reads the score.
    weight: Option<TermWeight>,
    postings: BlockSegmentPostings,
    lengths: FieldNormReader,
    /// All documents before this one are read or skipped.
    next: DocId,
}

enum TermWeight {
    Bm25(Bm25Weight),
    /// Scores `boost * frequency / (base + per_token * length)`.
    Frequency {
        boost: f32,
        base: f32,
        per_token: f32,
    },
}

impl TermWeight {
    #[inline]
    fn score(&self, length_id: u8, frequency: u32) -> f32 {
        match self {
            Self::Bm25(weight) => weight.score(length_id, frequency),
            Self::Frequency { boost, base, per_token } => {
                boost * frequency as f32 / (base + per_token * FieldNormReader::id_to_fieldnorm(length_id) as f32)
            }
        }
    }
}

impl TermLeaf {
    /// Absent if no document has the term. With a `length_share` it scores the term's frequency, else BM25.
    pub fn new(
        term: &Term,
        length_share: Option<f32>,
        visible: &Visible,
        boost: Option<f32>,
    ) -> tantivy::Result<Option<Box<Self>>> {
        let field = term.field();
        let list = |segment: &SegmentReader| Ok(segment.inverted_index(field)?.get_term_info(term)?);
        let lists = visible.searcher.segment_readers().iter().map(list).collect::<tantivy::Result<Vec<_>>>()?;
        let mut documents: u64 = lists.iter().flatten().map(|list| u64::from(list.doc_freq)).sum();
        if documents > 0 && boost.is_some() {
            documents -= visible.hidden_in_lists(term, |ordinal, _| Ok(lists[ordinal].clone()))?;
        }
        if documents == 0 {
            return Ok(None);
        }
        let weight = |boost| -> tantivy::Result<TermWeight> {
            let all = visible.total_num_docs()?;
            let length = visible.total_num_tokens(field)? as f32 / all as f32;
            Ok(match length_share {
                Some(share) => TermWeight::Frequency { boost, base: 1.0 - share, per_token: share / length },
                None => {
                    TermWeight::Bm25(Bm25Weight::for_one_term_without_explain(documents, all, length).boost_by(boost))
                }
            })
        };
        Ok(Some(Box::new(Self {
            documents,
            field,
            lists,
            weight: boost.map(weight).transpose()?,
            postings: BlockSegmentPostings::empty(),
            lengths: FieldNormReader::constant(0, 1),
            next: TERMINATED,
        })))
    }

    pub fn enter(&mut self, ordinal: usize, segment: &SegmentReader) -> tantivy::Result<()> {
        self.next = TERMINATED;
        let Some(list) = &self.lists[ordinal] else { return Ok(()) };
        let mut record = IndexRecordOption::Basic;
        if self.weight.is_some() {
            record = IndexRecordOption::WithFreqs;
            let lengths = segment.fieldnorms_readers().get_field(self.field)?;
            self.lengths = lengths.unwrap_or_else(|| FieldNormReader::constant(segment.max_doc(), 1));
        }
        self.postings = segment.inverted_index(self.field)?.read_block_postings_from_terminfo(list, record)?;
        self.next = self.postings.doc(0);
        Ok(())
    }

    pub fn add(&mut self, start: DocId, among: &Places, found: &mut Places, scores: &mut Scores) {
        // Blocks without a wanted document are never unpacked.
        while let Some(wanted) = among.next_from(self.next.saturating_sub(start) as usize) {
            let first = self.postings.seek(start + wanted as DocId);
            let block = self.postings.docs();
            for (at, document) in block.iter().enumerate().skip(first) {
                let place = (document - start) as usize;
                if place >= WINDOW_DOCUMENTS {
                    self.next = *document;
                    return;
                }
                if among.contains(place) {
                    found.insert(place);
                    if let Some(weight) = &self.weight {
                        scores.add(place, weight.score(self.lengths.fieldnorm_id(*document), self.postings.freq(at)));
                    }
                }
            }
            self.next = if first < block.len() { block[block.len() - 1] + 1 } else { TERMINATED };
        }
    }
}

/// A query that tantivy runs, such as a phrase.
pub struct QueryLeaf {
    weight: Box<dyn Weight>,
    /// Absent if nobody reads the score.
    boost: Option<f32>,
    scorer: Box<dyn Scorer>,
}

impl QueryLeaf {
    pub fn new(query: &dyn Query, visible: &Visible, boost: Option<f32>) -> tantivy::Result<Self> {
        let scoring = match boost {
            Some(_) => EnableScoring::enabled_from_statistics_provider(visible, &visible.searcher),
            None => EnableScoring::disabled_from_searcher(&visible.searcher),
        };
        Ok(Self { weight: query.weight(scoring)?, boost, scorer: Box::new(EmptyScorer) })
    }

    pub fn enter(&mut self, segment: &SegmentReader) -> tantivy::Result<()> {
        self.scorer = self.weight.scorer(segment, self.boost.unwrap_or(1.0))?;
        Ok(())
    }

    pub fn add(&mut self, start: DocId, among: &Places, found: &mut Places, scores: &mut Scores) {
        while let Some(place) = among.next_from(self.scorer.doc().saturating_sub(start) as usize) {
            let wanted = start + place as DocId;
            if self.scorer.doc() == wanted || self.scorer.seek(wanted) == wanted {
                found.insert(place);
                if self.boost.is_some() {
                    scores.add(place, self.scorer.score());
                }
                self.scorer.advance();
            }
        }
    }
}
