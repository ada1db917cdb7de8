//! How much a word of a query says about the package that is wanted.

use tantivy::Term;
use tantivy::query::Bm25StatisticsProvider;

use crate::error::SearchError;
use crate::published::Published;

/// Rare words weigh more, but less so than in BM25: `python` is frequent, and decides.
const IDF_EXPONENT: f32 = 0.3;
/// So do words that packages are named after, such as `json`, rather than only described with, such as `several`.
const NAMED_EXPONENT: f32 = 0.35;

/// How many packages have a word.
#[derive(Clone, Copy)]
pub struct Usage {
    /// In name, keywords or categories.
    pub named: u64,
    pub described: u64,
}

impl Usage {
    /// Of a word with several parts, the rarest counts.
    pub fn of(published: &Published, forms: &[String], described: &[String]) -> Result<Self, SearchError> {
        let rarest = |field, words: &[String]| -> Result<u64, SearchError> {
            let counts = words.iter().map(|word| published.visible.doc_freq(&Term::from_field_text(field, word)));
            Ok(counts.collect::<tantivy::Result<Vec<_>>>()?.into_iter().min().unwrap_or(0))
        };
        let fields = &published.fields;
        Ok(Self { named: rarest(fields.form, forms)?, described: rarest(fields.description, described)? })
    }

    pub fn packages(self) -> u64 {
        self.named.max(self.described)
    }

    /// Among `all` packages. Above 0.
    pub fn weight(self, all: u64) -> f32 {
        let packages = self.packages() as f32;
        let idf = (1.0 + (all.saturating_sub(self.packages()) as f32 + 0.5) / (packages + 0.5)).ln();
        idf.max(0.1).powf(IDF_EXPONENT) * ((self.named as f32 + 1.0) / (packages + 1.0)).powf(NAMED_EXPONENT)
    }
}
