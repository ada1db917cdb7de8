//! Full-text search of a package registry on tantivy, with its own threads and no Node in it.
//!
//! One [`SearchIndex`] owns a folder. Its owner feeds it changes in the order of the log; a single writer thread turns
//! them into commits that carry the log index they reflect, and publishes searcher and index together. A small pool of
//! threads answers searches. Every answer is given through a [`Reply`], from one of these threads.

mod answers;
mod beginnings;
mod conditions;
mod correct;
mod directory;
mod distance;
mod document;
mod english;
mod error;
mod facets;
mod filter;
mod folder;
mod frequent_words;
mod generation;
mod index;
mod matcher;
mod meaning;
mod merits;
mod pattern;
mod plan;
mod prose;
mod published;
mod queue;
mod rank;
mod reading;
mod rebuild;
mod reply;
mod schema;
mod search;
mod similar;
mod stems;
mod suggest;
mod text;
mod tokenizer;
mod visible;
mod vocabulary;
mod waiting;
mod widen;
mod word_query;
mod word_weight;
mod writer;

pub use conditions::{Conditions, Traits};
pub use correct::{CorrectQuery, Correction};
pub use document::{Change, Document};
pub use error::{Code, SearchError};
pub use facets::{Facet, FacetCounts, FacetQuery, FacetResult, FacetValue};
pub use filter::Filter;
pub use index::{Options, SearchIndex};
pub use published::{DiscardReason, Discarded, Opened, Position, Stats};
pub use rank::Parts;
pub use reply::Reply;
pub use search::{Cursor, Hit, Query, SearchResult};
pub use similar::{Similar, SimilarQuery};
pub use suggest::{SuggestQuery, Suggestions};
pub use visible::Hidden;
