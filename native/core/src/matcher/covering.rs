//! Runs [`crate::pattern::Pattern::Covering`].

use super::node::Node;
use super::window::{Places, Scores, Window};

/// Sums of weights are rounded by less than this.
const ROUNDING: f32 = 1e-5;

pub struct Covering {
    pub words: Vec<(f32, Node)>,
    weight_min: f32,
    boost: f32,
}

impl Covering {
    /// Absent if the words weigh too little.
    pub fn new(words: Vec<(f32, Node)>, weight_min: f32, boost: Option<f32>) -> Option<Self> {
        let covering = Self { words, weight_min: (weight_min - ROUNDING).max(ROUNDING), boost: boost.unwrap_or(0.0) };
        (covering.weight() >= covering.weight_min).then_some(covering)
    }

    fn weight(&self) -> f32 {
        self.words.iter().map(|(weight, _)| weight).sum()
    }

    /// Each word is looked for only in the documents that can still cover enough. So rare words should come first.
    pub fn find(&mut self, window: &mut Window, among: &Places, scores: &mut Scores) -> Places {
        window.with_spare(|window, sums| {
            window.with_spare(|window, covered| {
                let (mut possible, mut seen, mut left) = (*among, Places::NONE, self.weight());
                for (weight, node) in &mut self.words {
                    window.with_spare(|window, own| {
                        let matches = node.find(window, &possible, own);
                        matches.for_each(|place| {
                            let score = own.take(place);
                            sums.add(place, *weight * score / (score + 1.0));
                            covered.add(place, *weight);
                        });
                        seen |= matches;
                    });
                    left -= *weight;
                    if left < self.weight_min {
                        possible = (possible & seen).filter(|place| covered.get(place) + left >= self.weight_min);
                    }
                }
                possible.for_each(|place| scores.add(place, self.boost * sums.get(place) * covered.get(place).sqrt()));
                sums.clear(&seen);
                covered.clear(&seen);
                possible
            })
        })
    }
}
