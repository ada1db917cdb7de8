//! The index without the packages that a caller must not see. They match nothing, and count in no statistic: otherwise scores and
//! corrections would tell which words they have.

use std::hash::Hash;
use std::sync::{Mutex, PoisonError};

use rustc_hash::FxHashMap;
use serde::Deserialize;
use tantivy::postings::TermInfo;
use tantivy::query::Bm25StatisticsProvider;
use tantivy::schema::{Field, IndexRecordOption};
use tantivy::{DocId, DocSet, Searcher, SegmentReader, TERMINATED, Term};

use crate::document::{fold_name, split_key};
use crate::matcher::{Places, WINDOW_DOCUMENTS};
use crate::rank::documents_with;
use crate::schema::Fields;

/// Terms whose hidden documents are not counted again.
const TERMS_MAX: usize = 2_048;

/// See `HiddenPackages` in src/search/search-index.ts. Spaces separate the names, because each search brings all of them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Hidden {
    pub namespaces: String,
    pub exceptions: String,
}

pub struct Visible {
    pub searcher: Searcher,
    /// By segment, sorted. Includes deleted documents.
    hidden: Vec<Vec<DocId>>,
    /// The same documents, by segment and window.
    windows: Vec<Vec<Places>>,
    hidden_packages: u64,
    hidden_with: Mutex<FxHashMap<Term, u64>>,
    hidden_tokens: Mutex<FxHashMap<Field, u64>>,
}

impl Visible {
    pub fn all(searcher: Searcher) -> Self {
        Self::new(searcher, Vec::new())
    }

    pub fn without(searcher: Searcher, fields: &Fields, hidden: &Hidden) -> tantivy::Result<Self> {
        let segments = searcher.segment_readers().iter().map(|segment| hidden_documents(segment, fields, hidden));
        let documents = segments.collect::<tantivy::Result<_>>()?;
        Ok(Self::new(searcher, documents))
    }

    fn new(searcher: Searcher, hidden: Vec<Vec<DocId>>) -> Self {
        let segments = searcher.segment_readers().iter().zip(&hidden);
        let alive = segments.flat_map(|(segment, hidden)| hidden.iter().filter(|each| !segment.is_deleted(**each)));
        let hidden_packages = alive.count() as u64;
        let windows = hidden.iter().map(|documents| windows_of(documents)).collect();
        Self {
            searcher,
            hidden,
            windows,
            hidden_packages,
            hidden_with: Mutex::default(),
            hidden_tokens: Mutex::default(),
        }
    }

    pub fn packages(&self) -> u64 {
        self.searcher.num_docs() - self.hidden_packages
    }

    /// The hidden documents in the window that begins at `start`.
    pub fn hidden_places(&self, segment: usize, start: DocId) -> Places {
        let places = self.windows.get(segment).and_then(|windows| windows.get(start as usize / WINDOW_DOCUMENTS));
        places.copied().unwrap_or(Places::NONE)
    }

    fn hidden_in(&self, segment: usize) -> &[DocId] {
        self.hidden.get(segment).map_or(&[], Vec::as_slice)
    }

    /// Whether a document is neither deleted nor hidden.
    pub fn has(&self, segment: usize, document: DocId) -> bool {
        !self.searcher.segment_readers()[segment].is_deleted(document)
            && self.hidden_in(segment).binary_search(&document).is_err()
    }

    /// When the newest package was published; 0 without packages.
    pub fn newest_ms(&self) -> u64 {
        let newest = |(ordinal, segment): (usize, &SegmentReader)| {
            let column = segment.fast_fields().u64("published_at").ok()?;
            let hidden = self.hidden_in(ordinal);
            if hidden.iter().all(|document| column.first(*document) != Some(column.max_value())) {
                return Some(column.max_value());
            }
            let others = (0..segment.max_doc()).filter(|document| hidden.binary_search(document).is_err());
            others.filter_map(|document| column.first(document)).max()
        };
        self.searcher.segment_readers().iter().enumerate().filter_map(newest).max().unwrap_or(0)
    }

    /// How many hidden documents have the term.
    pub fn hidden_with(&self, term: &Term) -> tantivy::Result<u64> {
        self.hidden_in_lists(term, |_, segment| Ok(segment.inverted_index(term.field())?.get_term_info(term)?))
    }

    /// The same, for a caller that knows the term's posting list in each segment.
    pub fn hidden_in_lists(
        &self,
        term: &Term,
        list_in: impl Fn(usize, &SegmentReader) -> tantivy::Result<Option<TermInfo>>,
    ) -> tantivy::Result<u64> {
        self.sum(&self.hidden_with, term, |ordinal, segment, mut hidden| {
            let Some(list) = list_in(ordinal, segment)? else { return Ok(0) };
            let index = segment.inverted_index(term.field())?;
            let mut postings = index.read_postings_from_terminfo(&list, IndexRecordOption::Basic)?;
            let mut count = 0;
            while postings.doc() != TERMINATED {
                hidden = &hidden[hidden.partition_point(|document| *document < postings.doc())..];
                let Some((next, rest)) = hidden.split_first() else { break };
                count += u64::from(postings.doc() == *next || postings.seek(*next) == *next);
                hidden = rest;
            }
            Ok(count)
        })
    }

    /// Adds up the counts of the segments that have hidden documents.
    fn sum<K: Clone + Eq + Hash>(
        &self,
        cache: &Mutex<FxHashMap<K, u64>>,
        key: &K,
        count: impl Fn(usize, &SegmentReader, &[DocId]) -> tantivy::Result<u64>,
    ) -> tantivy::Result<u64> {
        if self.hidden.is_empty() {
            return Ok(0);
        }
        if let Some(known) = cache.lock().unwrap_or_else(PoisonError::into_inner).get(key) {
            return Ok(*known);
        }
        let segments = self.searcher.segment_readers().iter().zip(&self.hidden).enumerate();
        let hiding = segments.filter(|(_, (_, hidden))| !hidden.is_empty());
        let counts = hiding.map(|(ordinal, (segment, hidden))| count(ordinal, segment, hidden));
        let sum = counts.sum::<tantivy::Result<u64>>()?;
        let mut cache = cache.lock().unwrap_or_else(PoisonError::into_inner);
        if cache.len() >= TERMS_MAX {
            cache.clear();
        }
        cache.insert(key.clone(), sum);
        Ok(sum)
    }
}

impl Bm25StatisticsProvider for Visible {
    /// The index rounds the lengths of long texts, so a few tokens of those stay in the sum.
    fn total_num_tokens(&self, field: Field) -> tantivy::Result<u64> {
        let hidden = self.sum(&self.hidden_tokens, &field, |_, segment, hidden| {
            let lengths = segment.fieldnorms_readers().get_field(field)?;
            Ok(lengths.map_or(0, |lengths| hidden.iter().map(|each| u64::from(lengths.fieldnorm(*each))).sum()))
        })?;
        Ok(self.searcher.total_num_tokens(field)?.saturating_sub(hidden))
    }

    fn total_num_docs(&self) -> tantivy::Result<u64> {
        Ok(self.searcher.total_num_docs()? - self.hidden.iter().map(|hidden| hidden.len() as u64).sum::<u64>())
    }

    fn doc_freq(&self, term: &Term) -> tantivy::Result<u64> {
        let all = self.searcher.doc_freq(term)?;
        Ok(if all == 0 { 0 } else { all - self.hidden_with(term)? })
    }
}

fn windows_of(documents: &[DocId]) -> Vec<Places> {
    let mut windows = vec![Places::NONE; documents.last().map_or(0, |last| *last as usize / WINDOW_DOCUMENTS + 1)];
    for document in documents {
        windows[*document as usize / WINDOW_DOCUMENTS].insert(*document as usize % WINDOW_DOCUMENTS);
    }
    windows
}

/// The documents whose keys begin with `start`, but for the packages and longer prefixes among the exceptions.
fn hidden_under(
    segment: &SegmentReader,
    fields: &Fields,
    start: &str,
    exceptions: &str,
) -> tantivy::Result<Vec<DocId>> {
    let inside: Vec<&str> = exceptions.split_terminator(' ').filter(|each| each.starts_with(start)).collect();
    let index = segment.inverted_index(fields.exact_key)?;
    let mut terms = index.terms().range().ge(start).lt(format!("{start}{}", char::MAX)).into_stream()?;
    let mut found = Vec::new();
    while terms.advance() {
        let key = String::from_utf8_lossy(terms.key()).into_owned();
        if !inside.iter().any(|each| each.strip_suffix('*').map_or(key == *each, |longer| key.starts_with(longer))) {
            found.append(&mut documents_with(segment, &Term::from_field_text(fields.exact_key, &key))?);
        }
    }
    Ok(found)
}

fn hidden_documents(segment: &SegmentReader, fields: &Fields, hidden: &Hidden) -> tantivy::Result<Vec<DocId>> {
    let mut found = Vec::new();
    for namespace in hidden.namespaces.split_terminator(' ') {
        if let Some(start) = namespace.strip_suffix('*') {
            found.append(&mut hidden_under(segment, fields, start, &hidden.exceptions)?);
            continue;
        }
        let mut documents = documents_with(segment, &Term::from_field_text(fields.namespace, namespace))?;
        for key in hidden.exceptions.split_terminator(' ').filter(|key| split_key(key).0 == Some(namespace)) {
            let excepted = documents_with(segment, &Term::from_field_text(fields.exact_key, &fold_name(key)))?;
            documents.retain(|document| !excepted.contains(document));
        }
        found.append(&mut documents);
    }
    found.sort_unstable();
    found.dedup();
    Ok(found)
}
