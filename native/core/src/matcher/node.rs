//! A [`Pattern`] that is ready to run on one state of the index.

use std::ops::Bound;

use tantivy::query::{InvertedIndexRangeQuery, PhraseQuery};
use tantivy::{SegmentReader, Term};

use super::covering::Covering;
use super::leaf::{QueryLeaf, TermLeaf};
use super::window::{Places, Scores, Window};
use crate::pattern::Pattern;
use crate::visible::Visible;

/// The tree is the same for all segments. So scores are summed in one order, and equal packages tie wherever they are.
pub enum Node {
    Everything,
    Term(Box<TermLeaf>),
    Query(QueryLeaf),
    /// The rarest first.
    All(Vec<Node>),
    Any(Vec<Node>),
    Best(Vec<Node>),
    Covering(Covering),
    Raised(Box<Node>, Box<Node>),
    Without(Box<Node>, Box<Node>),
    Constant(Box<Node>, f32),
}

impl Node {
    /// Absent if it cannot match. `boost` multiplies its scores; without one, it adds none.
    pub fn new(pattern: &Pattern, visible: &Visible, boost: Option<f32>) -> tantivy::Result<Option<Self>> {
        let one = |pattern: &Pattern, boost| Self::new(pattern, visible, boost);
        let each = |patterns: &[Pattern], boost| -> tantivy::Result<Vec<Option<Self>>> {
            patterns.iter().map(|pattern| one(pattern, boost)).collect()
        };
        let possible = |patterns| each(patterns, boost).map(|nodes| nodes.into_iter().flatten().collect());
        Ok(match pattern {
            Pattern::Everything => Some(Self::Everything),
            Pattern::Term(term) => TermLeaf::new(term, None, visible, boost)?.map(Self::Term),
            Pattern::Frequency(term, share) => TermLeaf::new(term, Some(*share), visible, boost)?.map(Self::Term),
            Pattern::Phrase(terms) => {
                Some(Self::Query(QueryLeaf::new(&PhraseQuery::new_with_offset(terms.clone()), visible, boost)?))
            }
            Pattern::Prefix(field, text) => {
                let lower = Bound::Included(Term::from_field_text(*field, text));
                // The greatest character follows whatever can come after the beginning.
                let upper = Bound::Excluded(Term::from_field_text(*field, &format!("{text}{}", char::MAX)));
                Some(Self::Query(QueryLeaf::new(&InvertedIndexRangeQuery::new(lower, upper), visible, boost)?))
            }
            Pattern::All(all) => {
                let mut nodes = each(all, boost)?.into_iter().collect::<Option<Vec<_>>>().unwrap_or_default();
                nodes.sort_by_cached_key(|node| node.documents_max(visible.packages()));
                group(nodes, Self::All)
            }
            Pattern::Any(any) => group(possible(any)?, Self::Any),
            Pattern::Best(any) => group(possible(any)?, if boost.is_some() { Self::Best } else { Self::Any }),
            Pattern::Covering(words, weight_min) => {
                let mut nodes = Vec::new();
                for (weight, word) in words {
                    nodes.extend(one(word, boost.map(|_| 1.0))?.map(|node| (*weight, node)));
                }
                Covering::new(nodes, *weight_min, boost).map(Self::Covering)
            }
            Pattern::Raised(base, _) if boost.is_none() => one(base, None)?,
            Pattern::Raised(base, extra) => pair(one(base, boost)?, one(extra, boost)?, Self::Raised),
            Pattern::Without(base, excluded) => pair(one(base, boost)?, one(excluded, None)?, Self::Without),
            Pattern::Boosted(inner, factor) => one(inner, boost.map(|boost| boost * factor))?,
            Pattern::Constant(inner, score) => one(inner, None)?.map(|node| match boost {
                Some(boost) if *score > 0.0 => Self::Constant(Box::new(node), boost * score),
                _ => node,
            }),
        })
    }

    /// An estimate from above, in an index of `all` documents.
    fn documents_max(&self, all: u64) -> u64 {
        match self {
            Self::Everything | Self::Query(_) | Self::Covering(_) => all,
            Self::Term(leaf) => leaf.documents,
            Self::All(nodes) => nodes[0].documents_max(all),
            Self::Any(nodes) | Self::Best(nodes) => nodes.iter().map(|node| node.documents_max(all)).sum(),
            Self::Raised(base, _) | Self::Without(base, _) | Self::Constant(base, _) => base.documents_max(all),
        }
    }

    /// Goes to the beginning of a segment.
    pub fn enter(&mut self, ordinal: usize, segment: &SegmentReader) -> tantivy::Result<()> {
        match self {
            Self::Everything => Ok(()),
            Self::Term(leaf) => leaf.enter(ordinal, segment),
            Self::Query(leaf) => leaf.enter(segment),
            Self::All(nodes) | Self::Any(nodes) | Self::Best(nodes) => {
                nodes.iter_mut().try_for_each(|node| node.enter(ordinal, segment))
            }
            Self::Covering(covering) => {
                covering.words.iter_mut().try_for_each(|(_, node)| node.enter(ordinal, segment))
            }
            Self::Raised(base, other) | Self::Without(base, other) => {
                base.enter(ordinal, segment)?;
                other.enter(ordinal, segment)
            }
            Self::Constant(inner, _) => inner.enter(ordinal, segment),
        }
    }

    /// Returns those of `among` that match, and adds to their scores and to no others. At most once for each window, in their order.
    pub fn find(&mut self, window: &mut Window, among: &Places, scores: &mut Scores) -> Places {
        let mut found = Places::NONE;
        if !among.is_empty() {
            self.add(window, among, &mut found, scores);
        }
        found
    }

    fn add(&mut self, window: &mut Window, among: &Places, found: &mut Places, scores: &mut Scores) {
        match self {
            Self::Everything => *found |= *among,
            Self::Term(leaf) => leaf.add(window.start, among, found, scores),
            Self::Query(leaf) => leaf.add(window.start, among, found, scores),
            Self::All(nodes) => *found |= find_all(nodes, window, among, scores),
            Self::Any(nodes) => nodes.iter_mut().for_each(|node| node.add(window, among, found, scores)),
            Self::Best(nodes) => *found |= find_best(nodes, window, among, scores),
            Self::Covering(covering) => *found |= covering.find(window, among, scores),
            Self::Raised(base, extra) => {
                let matches = base.find(window, among, scores);
                extra.find(window, &matches, scores);
                *found |= matches;
            }
            Self::Without(base, excluded) => {
                let left = *among & !excluded.find(window, among, scores);
                base.add(window, &left, found, scores);
            }
            Self::Constant(inner, score) => {
                let matches = inner.find(window, among, scores);
                matches.for_each(|place| scores.add(place, *score));
                *found |= matches;
            }
        }
    }
}

fn group(mut nodes: Vec<Node>, together: fn(Vec<Node>) -> Node) -> Option<Node> {
    if nodes.len() > 1 { Some(together(nodes)) } else { nodes.pop() }
}

fn pair(base: Option<Node>, other: Option<Node>, together: fn(Box<Node>, Box<Node>) -> Node) -> Option<Node> {
    match other {
        Some(other) => Some(together(Box::new(base?), Box::new(other))),
        None => base,
    }
}

fn find_all(nodes: &mut [Node], window: &mut Window, among: &Places, scores: &mut Scores) -> Places {
    window.with_spare(|window, sums| {
        let candidates = nodes[0].find(window, among, sums);
        let found = nodes[1..].iter_mut().fold(candidates, |left, node| node.find(window, &left, sums));
        found.for_each(|place| scores.add(place, sums.take(place)));
        sums.clear(&candidates);
        found
    })
}

fn find_best(nodes: &mut [Node], window: &mut Window, among: &Places, scores: &mut Scores) -> Places {
    window.with_spare(|window, best| {
        let mut found = nodes[0].find(window, among, best);
        window.with_spare(|window, next| {
            for node in &mut nodes[1..] {
                let matches = node.find(window, among, next);
                best.absorb(next, &matches, |best, next| if next > best { next } else { best });
                found |= matches;
            }
        });
        scores.absorb(best, &found, |score, best| score + best);
        found
    })
}
