//! What packages are worth whatever is searched for. How popular they are changes with every download and the index does not, so it is
//! kept beside it, by the number of a package.

use std::collections::HashMap;
use std::sync::{Arc, PoisonError, RwLock};

use rustc_hash::FxHashMap;
use tantivy::columnar::{Column, StrColumn};
use tantivy::index::SegmentId;
use tantivy::{DocId, Searcher, SegmentReader, TantivyError};

#[derive(Default)]
pub struct Merits {
    /// From 0 to 1: the logarithm of the points, of that of the most points. Packages that are not here have none.
    popularity: FxHashMap<u64, f32>,
    /// Opened once for many searches.
    segments: RwLock<HashMap<SegmentId, Arc<SegmentMerits>>>,
}

/// The merits of the documents of one segment.
pub struct SegmentMerits {
    /// These three by document, unpacked: a search reads them for each match.
    pub popularity: Vec<f32>,
    pub quality: Vec<f32>,
    /// At least 1.
    pub name_words: Vec<u8>,
    pub published_at: Column<u64>,
    /// See [`crate::document::order_of`].
    pub order: StrColumn,
}

impl Merits {
    /// `points`: such as downloads or dependents, by the number of a package.
    pub fn new(points: &[(u64, u64)]) -> Self {
        let most = points.iter().map(|(_, points)| *points).max().unwrap_or(0);
        let scale = (1.0 + most as f64).ln();
        let popular = points.iter().filter(|(_, points)| *points > 0);
        Self {
            popularity: popular
                .map(|(number, points)| (*number, ((1.0 + *points as f64).ln() / scale) as f32))
                .collect(),
            segments: RwLock::default(),
        }
    }

    /// Gets ready for searches of this state, so that none has to, and forgets what it no longer has.
    pub fn prepare(&self, searcher: &Searcher) -> tantivy::Result<()> {
        let readers = searcher.segment_readers();
        for segment in readers {
            self.of(segment)?;
        }
        let is_read = |id: &SegmentId| readers.iter().any(|segment| segment.segment_id() == *id);
        self.segments.write().unwrap_or_else(PoisonError::into_inner).retain(|id, _| is_read(id));
        Ok(())
    }

    pub fn of(&self, segment: &SegmentReader) -> tantivy::Result<Arc<SegmentMerits>> {
        let id = segment.segment_id();
        if let Some(known) = self.segments.read().unwrap_or_else(PoisonError::into_inner).get(&id) {
            return Ok(Arc::clone(known));
        }
        let columns = segment.fast_fields();
        let (numbers, quality, words) = (columns.u64("number")?, columns.f64("quality")?, columns.u64("name_words")?);
        let popularity = |document: DocId| numbers.first(document).and_then(|number| self.popularity.get(&number));
        let documents = || 0..segment.max_doc();
        let merits = Arc::new(SegmentMerits {
            popularity: documents().map(|document| popularity(document).copied().unwrap_or(0.0)).collect(),
            quality: documents().map(|document| quality.first(document).unwrap_or(0.0) as f32).collect(),
            name_words: documents().map(|document| words.first(document).unwrap_or(1).clamp(1, 255) as u8).collect(),
            published_at: columns.u64("published_at")?,
            order: columns.str("order")?.ok_or_else(|| TantivyError::SchemaError("no column order".to_owned()))?,
        });
        self.segments.write().unwrap_or_else(PoisonError::into_inner).insert(id, Arc::clone(&merits));
        Ok(merits)
    }
}
