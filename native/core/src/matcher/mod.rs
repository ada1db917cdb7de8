//! Runs a [`Pattern`] over the index, a window of documents at a time.
//!
//! A word is looked for in ten fields and in several readings. tantivy's own unions would hand each document up through all these levels,
//! one call at a time. Here each posting list adds its scores to an array, and the levels combine whole arrays. Posting lists, BM25 and
//! phrases are tantivy's.

mod covering;
mod leaf;
mod node;
#[cfg(test)]
mod tests;
mod window;

use tantivy::collector::{Collector, SegmentCollector};

use self::node::Node;
pub use self::window::{Places, WINDOW_DOCUMENTS};
use self::window::{Scores, Window};
use crate::pattern::Pattern;
use crate::visible::Visible;

/// Gives each document that matches, and is neither deleted nor hidden, to the collector.
pub fn collect<C: Collector>(visible: &Visible, pattern: &Pattern, collector: &C) -> tantivy::Result<C::Fruit> {
    let Some(mut root) = Node::new(pattern, visible, collector.requires_scoring().then_some(1.0))? else {
        return collector.merge_fruits(Vec::new());
    };
    let mut window = Window::default();
    let mut scores = Scores::default();
    let mut fruits = Vec::new();
    for (ordinal, segment) in visible.searcher.segment_readers().iter().enumerate() {
        root.enter(ordinal, segment)?;
        let mut collecting = collector.for_segment(ordinal as u32, segment)?;
        for start in (0..segment.max_doc()).step_by(WINDOW_DOCUMENTS) {
            window.start = start;
            let among = Places::first((segment.max_doc() - start) as usize) & !visible.hidden_places(ordinal, start);
            let found = root.find(&mut window, &among, &mut scores);
            found.for_each(|place| {
                let document = start + place as u32;
                let score = scores.take(place);
                if !segment.is_deleted(document) {
                    collecting.collect(document, score);
                }
            });
        }
        fruits.push(collecting.harvest());
    }
    collector.merge_fruits(fruits)
}
