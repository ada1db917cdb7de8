//! Consecutive documents of one segment. A document's place is its distance from the first one.

use std::ops::{BitAnd, BitOrAssign, Not};

use tantivy::DocId;

/// Their scores fit into the fastest cache of a processor.
pub const WINDOW_DOCUMENTS: usize = WORDS * WORD_BITS;
const WORDS: usize = 64;
const WORD_BITS: usize = 64;

#[derive(Default)]
pub struct Window {
    pub start: DocId,
    /// Invariant: all their scores are zero.
    spare: Vec<Scores>,
}

impl Window {
    /// Lends scores that are all zero. `work` must leave them so.
    pub fn with_spare<T>(&mut self, work: impl FnOnce(&mut Self, &mut Scores) -> T) -> T {
        let mut scores = self.spare.pop().unwrap_or_default();
        let result = work(self, &mut scores);
        debug_assert!(scores.0.as_flattened().iter().all(|score| *score == 0.0));
        self.spare.push(scores);
        result
    }
}

/// A set of places, one bit for each.
#[derive(Clone, Copy)]
pub struct Places([u64; WORDS]);

impl Places {
    pub const NONE: Self = Self([0; WORDS]);

    /// All of them if `count` is beyond the window.
    pub fn first(count: usize) -> Self {
        Self(std::array::from_fn(|word| match count.saturating_sub(word * WORD_BITS) {
            bits @ ..WORD_BITS => (1 << bits) - 1,
            _ => u64::MAX,
        }))
    }

    pub fn is_empty(&self) -> bool {
        self.0 == Self::NONE.0
    }

    #[inline]
    pub fn contains(&self, place: usize) -> bool {
        self.0[place / WORD_BITS] >> (place % WORD_BITS) & 1 == 1
    }

    #[inline]
    pub fn insert(&mut self, place: usize) {
        self.0[place / WORD_BITS] |= 1 << (place % WORD_BITS);
    }

    /// The first one that is not before `place`, which may be beyond the window.
    #[inline]
    pub fn next_from(&self, place: usize) -> Option<usize> {
        let mut word = place / WORD_BITS;
        let mut bits = self.0.get(word)? & (u64::MAX << (place % WORD_BITS));
        while bits == 0 {
            word += 1;
            bits = *self.0.get(word)?;
        }
        Some(word * WORD_BITS + bits.trailing_zeros() as usize)
    }

    #[inline]
    pub fn for_each(&self, mut visit: impl FnMut(usize)) {
        for word in self.words() {
            let mut bits = self.0[word];
            while bits != 0 {
                visit(word * WORD_BITS + bits.trailing_zeros() as usize);
                bits &= bits - 1;
            }
        }
    }

    #[inline]
    pub fn filter(&self, keep: impl Fn(usize) -> bool) -> Self {
        let mut kept = Self::NONE;
        self.for_each(|place| kept.0[place / WORD_BITS] |= u64::from(keep(place)) << (place % WORD_BITS));
        kept
    }

    /// Those with at least one place.
    fn words(&self) -> impl Iterator<Item = usize> {
        (0..WORDS).filter(|word| self.0[*word] != 0)
    }
}

impl BitOrAssign for Places {
    fn bitor_assign(&mut self, other: Self) {
        self.0.iter_mut().zip(&other.0).for_each(|(own, other)| *own |= other);
    }
}

impl BitAnd for Places {
    type Output = Self;

    fn bitand(self, other: Self) -> Self {
        Self(std::array::from_fn(|word| self.0[word] & other.0[word]))
    }
}

impl Not for Places {
    type Output = Self;

    fn not(self) -> Self {
        Self(self.0.map(|bits| !bits))
    }
}

/// One for each place. None is negative.
pub struct Scores(Box<[[f32; WORD_BITS]; WORDS]>);

impl Default for Scores {
    fn default() -> Self {
        Self(Box::new([[0.0; WORD_BITS]; WORDS]))
    }
}

impl Scores {
    #[inline]
    pub fn add(&mut self, place: usize, score: f32) {
        self.0.as_flattened_mut()[place] += score;
    }

    #[inline]
    pub fn get(&self, place: usize) -> f32 {
        self.0.as_flattened()[place]
    }

    /// Leaves zero.
    #[inline]
    pub fn take(&mut self, place: usize) -> f32 {
        std::mem::take(&mut self.0.as_flattened_mut()[place])
    }

    /// Sets all to zero. Only `used` have a score.
    pub fn clear(&mut self, used: &Places) {
        used.words().for_each(|word| self.0[word].fill(0.0));
    }

    /// Combines each score with that of `other`, and clears `other`. Only `used` have a score there.
    pub fn absorb(&mut self, other: &mut Self, used: &Places, combine: impl Fn(f32, f32) -> f32) {
        for word in used.words() {
            // Also the zeros between them: the processor then takes several in one step.
            let others = std::mem::replace(&mut other.0[word], [0.0; WORD_BITS]);
            self.0[word].iter_mut().zip(&others).for_each(|(own, other)| *own = combine(*own, *other));
        }
    }
}
