use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError, RwLock};
use std::time::{Duration, Instant};

use rustc_hash::FxHashMap;
use serde::Serialize;
use tantivy::SegmentReader;
use tantivy::tokenizer::TokenizerManager;

use crate::answers::Answers;
use crate::error::SearchError;
use crate::frequent_words::FrequentWords;
use crate::merits::Merits;
use crate::reply::Reply;
use crate::schema::Fields;
use crate::visible::{Hidden, Visible};

/// Sets of hidden packages for which a published state is kept.
const SUBSETS_MAX: usize = 256;

/// Why what the folder held could not be used.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum DiscardReason {
    Absent,
    Schema,
    History,
    Damaged,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Discarded {
    pub reason: DiscardReason,
    pub message: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Position {
    pub applied_index: u64,
    pub generation: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Opened {
    #[serde(flatten)]
    pub position: Position,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub discarded: Option<Discarded>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Stats {
    #[serde(flatten)]
    pub position: Position,
    pub documents: u64,
    pub segments: u64,
    pub submitted_index: u64,
    pub pending_changes: u64,
    pub queued_bytes: u64,
    pub searches_queued: u64,
    pub searches_refused: u64,
    pub commits: u64,
    pub writer_restarts: u64,
    pub rebuilding: bool,
    /// Why the index takes no more changes until it is rebuilt.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
}

/// Searcher and the log index it reflects: replaced together, never one without the other.
pub struct Published {
    pub visible: Visible,
    pub fields: Fields,
    pub tokenizers: TokenizerManager,
    pub position: Position,
    pub frequent_words: Arc<FrequentWords>,
    pub merits: Arc<Merits>,
    /// When the newest package was published, in milliseconds: what recency is measured from.
    pub newest_ms: u64,
    /// Shared by all positions with the same content.
    pub answers: Arc<Answers>,
    pub subsets: Mutex<FxHashMap<Hidden, Arc<Published>>>,
}

impl Published {
    /// The same state as if the hidden packages were not in it.
    pub fn without(self: Arc<Self>, hidden: Hidden) -> Result<Arc<Self>, SearchError> {
        if hidden.namespaces.is_empty() {
            return Ok(self);
        }
        if let Some(known) = self.subsets.lock().unwrap_or_else(PoisonError::into_inner).get(&hidden) {
            return Ok(Arc::clone(known));
        }
        let visible = Visible::without(self.visible.searcher.clone(), &self.fields, &hidden)?;
        let subset = Arc::new(Self {
            newest_ms: visible.newest_ms(),
            visible,
            fields: self.fields.clone(),
            tokenizers: self.tokenizers.clone(),
            position: self.position,
            frequent_words: Arc::clone(&self.frequent_words),
            merits: Arc::clone(&self.merits),
            answers: Arc::default(),
            subsets: Mutex::default(),
        });
        let mut subsets = self.subsets.lock().unwrap_or_else(PoisonError::into_inner);
        if subsets.len() >= SUBSETS_MAX {
            subsets.clear();
        }
        subsets.insert(hidden, Arc::clone(&subset));
        Ok(subset)
    }
}

/// What the writer thread shows to the others.
#[derive(Default)]
pub struct Shared {
    published: RwLock<Option<Arc<Published>>>,
    /// Why changes are refused until a rebuild.
    failure: Mutex<Option<SearchError>>,
    /// Who waits for room in the writer's queue: at most one.
    pub room: Mutex<Option<Reply<()>>>,
    pub submitted_index: AtomicU64,
    pub pending_changes: AtomicU64,
    pub searches_refused: AtomicU64,
    pub commits: AtomicU64,
    pub writer_restarts: AtomicU64,
    pub rebuilding: AtomicBool,
    /// When somebody last read.
    last_read: Mutex<Option<Instant>>,
    /// Since when the writer has put off a commit, because nobody reads.
    put_off_since: Mutex<Option<Instant>>,
}

impl Shared {
    /// Returns how old the oldest change is that this reader would miss because its commit was put off.
    pub fn read_now(&self) -> Duration {
        *self.last_read.lock().unwrap_or_else(PoisonError::into_inner) = Some(Instant::now());
        let since = *self.put_off_since.lock().unwrap_or_else(PoisonError::into_inner);
        since.map_or(Duration::ZERO, |since| since.elapsed())
    }

    pub fn is_read(&self, within: Duration) -> bool {
        let last = *self.last_read.lock().unwrap_or_else(PoisonError::into_inner);
        last.is_some_and(|last| last.elapsed() < within)
    }

    pub fn put_off(&self, since: Option<Instant>) {
        *self.put_off_since.lock().unwrap_or_else(PoisonError::into_inner) = since;
    }

    pub fn published(&self) -> Option<Arc<Published>> {
        self.published.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub fn publish(&self, published: Published) {
        *self.published.write().unwrap_or_else(PoisonError::into_inner) = Some(Arc::new(published));
    }

    /// Releases searcher and files.
    pub fn withdraw(&self) {
        *self.published.write().unwrap_or_else(PoisonError::into_inner) = None;
    }

    pub fn failure(&self) -> Option<SearchError> {
        self.failure.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub fn set_failure(&self, failure: Option<SearchError>) {
        *self.failure.lock().unwrap_or_else(PoisonError::into_inner) = failure;
    }

    pub fn stats(&self, queued_bytes: usize, searches_queued: usize) -> Stats {
        let published = self.published();
        let readers = published.as_ref().map_or(&[][..], |published| published.visible.searcher.segment_readers());
        let count = |value: &AtomicU64| value.load(Ordering::Relaxed);
        Stats {
            position: published.as_ref().map_or(Position { applied_index: 0, generation: 0 }, |it| it.position),
            documents: readers.iter().map(SegmentReader::num_docs).map(u64::from).sum(),
            segments: readers.len() as u64,
            submitted_index: count(&self.submitted_index),
            pending_changes: count(&self.pending_changes),
            queued_bytes: queued_bytes as u64,
            searches_queued: searches_queued as u64,
            searches_refused: count(&self.searches_refused),
            commits: count(&self.commits),
            writer_restarts: count(&self.writer_restarts),
            rebuilding: self.rebuilding.load(Ordering::Relaxed),
            failure: self.failure().map(|failure| failure.message),
        }
    }
}
