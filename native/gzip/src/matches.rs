use crate::bits::BitWriter;
use crate::block::Block;
use crate::chains::{Chains, DISTANCE_MAX, three_hash};
use crate::text::{Text, WINDOW_BYTES};

const MATCH_BYTES_MAX: usize = 258;
/// A match of this length ends the search.
const NICE_BYTES: usize = 128;
/// Earlier places that a search looks at.
const CHAIN_MAX: usize = 127;
/// A block ends after this many matches or symbols, unless only `REST_BYTES_MAX` are left of the stream.
const BLOCK_MATCHES_MAX: usize = 7000;
const BLOCK_SYMBOLS_MAX: usize = 24_576;
const REST_BYTES_MAX: usize = 423;

/// Finds repeated text in a window that moves over the stream.
pub struct Matcher {
    text: Text,
    chains: Chains,
    /// The first place that is not compressed yet.
    done: usize,
    /// The first place that belongs to the stream. The window of the first piece does not.
    start: usize,
}

impl Default for Matcher {
    fn default() -> Self {
        Self { text: Text::default(), chains: Chains::default(), done: WINDOW_BYTES, start: WINDOW_BYTES }
    }
}

#[derive(Clone, Copy)]
struct Match {
    length: usize,
    distance: usize,
}

impl Matcher {
    /// Makes room for the next piece.
    pub fn slide(&mut self) {
        self.text.slide();
        self.chains.slide();
        self.done = WINDOW_BYTES;
        self.start = 0;
    }

    pub fn fill(&mut self, piece: &[u8]) {
        self.text.fill(piece);
    }

    /// Writes everything up to the end of the piece.
    pub fn compress(&mut self, last: bool, bits: &mut BitWriter) {
        self.chains.add(&self.text);
        let end = self.text.end();
        let mut block = Block::default();
        // fflate counts the window to the first block, which therefore is never stored uncompressed.
        let mut stored_from = None;
        let mut at = self.done;
        while at + 2 < end {
            let is_full = block.matches > BLOCK_MATCHES_MAX || block.len() > BLOCK_SYMBOLS_MAX;
            if is_full && (end - at > REST_BYTES_MAX || !last) {
                block.write(self.source(stored_from, at), false, bits);
                block = Block::default();
                stored_from = Some(at);
            }
            if let Some(Match { length, distance }) = self.search(at) {
                block.repeat(length, distance);
                at += length;
            } else {
                block.literal(self.text.four(at) as u8);
                at += 1;
            }
        }
        for &byte in self.text.slice(at, end) {
            block.literal(byte);
        }
        block.write(self.source(stored_from, end), last, bits);
        self.done = end;
    }

    fn source(&self, from: Option<usize>, to: usize) -> &[u8] {
        from.map_or(&[], |from| self.text.slice(from, to))
    }

    /// Returns the match that fflate takes.
    ///
    /// fflate follows the chain of three bytes. At each match that is longer than those before, it changes to the chain of the
    /// rarest three bytes in it. It ends after `CHAIN_MAX` steps. This search looks only at places that can have a longer match,
    /// and counts the steps that fflate takes to them.
    fn search(&self, at: usize) -> Option<Match> {
        let longest = MATCH_BYTES_MAX.min(self.text.end() - at);
        let nice = NICE_BYTES.min(longest);
        let (mut distance, mut steps) = self.nearest(at)?;
        let mut best = Match { length: self.text.common(at, at - distance, longest), distance };
        while best.length < nice {
            let Some(longer) = self.longer(at, best, longest) else { break };
            let inside = self.rarest(at, best);
            distance = longer.distance;
            steps += self.chains.three_steps_between(at - distance + inside, at - best.distance + inside);
            if steps > CHAIN_MAX {
                break;
            }
            best = longer;
        }
        Some(best)
    }

    /// Returns the distance of the nearest place with the same three bytes, and how many steps lead there.
    #[inline]
    fn nearest(&self, at: usize) -> Option<(usize, usize)> {
        let mut distance = self.chains.three_step(at);
        if distance == 0 || three_hash(&self.text, at - distance) != three_hash(&self.text, at) {
            return None;
        }
        let wanted = self.text.four(at) << 8;
        for steps in 1..=CHAIN_MAX {
            if self.text.four(at - distance) << 8 == wanted {
                return Some((distance, steps));
            }
            let step = self.chains.three_step(at - distance);
            distance += step;
            if step == 0 || distance > DISTANCE_MAX {
                break;
            }
        }
        None
    }

    /// Returns the nearest longer match behind a match.
    #[inline]
    fn longer(&self, at: usize, Match { length, distance }: Match, longest: usize) -> Option<Match> {
        // Follows the chain of four bytes, from where the first step is the longest. The last ones contain the byte after the match.
        let mut offset = length - 3;
        let mut place = at + offset;
        let mut reach = match self.chains.four_step(place) {
            0 => return None,
            step => step.max(distance),
        };
        for inside in 0..length - 3 {
            let step = self.chains.four_step(at - distance + inside);
            if step == 0 {
                return None;
            }
            if distance + step > reach {
                reach = distance + step;
                offset = inside;
                place = at - distance + inside;
            }
        }
        let distance_max = DISTANCE_MAX.min(at - self.start);
        if reach > distance_max {
            return None;
        }
        let [start, end] = [0, length - 3].map(|offset| self.text.four(at + offset));
        loop {
            let step = self.chains.four_step(place);
            place = place.wrapping_sub(step);
            let further = (at + offset).wrapping_sub(place);
            if step == 0 || further > distance_max {
                return None;
            }
            let from = at - further;
            if further > distance && self.text.four(from + length - 3) == end && self.text.four(from) == start {
                let found = self.text.common(at, from, longest);
                if found > length {
                    return Some(Match { length: found, distance: further });
                }
            }
        }
    }

    /// Returns where in a match the three bytes are whose chain fflate follows.
    #[inline]
    fn rarest(&self, at: usize, Match { length, distance }: Match) -> usize {
        let mut rarest = (0, 0);
        for inside in 0..distance.min(length - 2) {
            let step = self.chains.three_step(at - distance + inside);
            if step > rarest.0 {
                rarest = (step, inside);
            }
        }
        rarest.1
    }
}
