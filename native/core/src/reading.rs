//! What a typed word may have been meant to be: a near word that many more packages have, the same word finished, two words without the
//! blank between them, or one with a blank too many.

use crate::error::SearchError;
use crate::published::Published;
use crate::vocabulary::{NearWord, Vocabulary};

/// Letters from which on one error is forgiven, and two.
const ONE_ERROR_LETTERS_MIN: usize = 4;
const TWO_ERRORS_LETTERS_MIN: usize = 9;
const LETTERS_MAX: usize = 64;
/// Below this many letters, only words that this many packages have are near.
const SHORT_LETTERS: usize = 5;
const SHORT_PACKAGES_MIN: u64 = 10;
/// A word that is so many times as frequent is always a reading, for typing errors are names of packages too.
const FREQUENT_RATIO: u64 = 100;
/// The same, when what was typed finds little.
const DOUBTED_RATIO: u64 = 10;
/// No word that is worth reading is in more than one of so many packages.
const PACKAGES_PER_WORD_MIN: u64 = 10;
/// Two words are meant to be one that is so many times as frequent as the rarer of them.
const JOINED_RATIO: u64 = 10;
/// Most readings with errors, and most that only finish the word.
const NEAR_MAX: usize = 3;
const COMPLETIONS_MAX: usize = 3;
/// Letters from which on a word is finished.
const COMPLETED_LETTERS_MIN: usize = 3;
/// Up to so many letters, a word that any package has is meant as it is, even if a longer one is more frequent.
const ACRONYM_LETTERS_MAX: usize = 3;
/// A further reading has at least one of so many packages of the first one.
const PACKAGES_SHARE: u64 = 10;
/// Letters and packages of each half of a word that is read as two.
const HALF_LETTERS_MIN: usize = 3;
const HALF_PACKAGES_MIN: u64 = 10;
/// In a small registry, it is enough if one of so many packages has a half.
const PACKAGES_PER_HALF_MAX: u64 = 1_000;

/// How much of a typed text is believed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Trust {
    /// All words but those for which another one is far more frequent.
    Typed,
    /// Less, for what was typed finds little.
    Doubted,
}

/// What to search for beside the typed word.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reading {
    pub text: String,
    /// None if it only finishes the word.
    pub errors: usize,
}

/// Two words read as one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Joined {
    pub text: String,
    /// Whether the two words were meant to be this, rather than one more way to find them.
    pub is_meant: bool,
}

pub struct Reader<'a> {
    vocabulary: Vocabulary<'a>,
    trust: Trust,
}

impl<'a> Reader<'a> {
    pub fn new(published: &'a Published, trust: Trust) -> Self {
        Self { vocabulary: Vocabulary(published), trust }
    }

    /// Whether it is meant as it is, and not as the beginning of a word.
    pub fn is_acronym(&self, word: &str) -> Result<bool, SearchError> {
        Ok(word.chars().count() <= ACRONYM_LETTERS_MAX && self.vocabulary.packages_with(word)? > 0)
    }

    /// What else a word may mean, the likeliest first. The last word of a text may go on.
    /// `may_be_joined` says that the word matches no package, although the vocabulary may have it: `commandline` for "command-line".
    pub fn readings(&self, word: &str, may_go_on: bool, may_be_joined: bool) -> Result<Vec<Reading>, SearchError> {
        let letters = word.chars().count();
        let known = self.vocabulary.packages_with(word)?;
        let mut longer = Vec::new();
        if may_go_on && (COMPLETED_LETTERS_MIN..=LETTERS_MAX).contains(&letters) {
            longer = self.vocabulary.beginning_with(word)?;
            longer.retain(|(_, packages)| *packages > known);
            longer.sort_by(|left, right| right.1.cmp(&left.1).then_with(|| left.0.cmp(&right.0)));
            longer.truncate(COMPLETIONS_MAX);
        }
        // A word that only lacks its end has no error.
        let known = longer.first().map_or(known, |(_, packages)| *packages);
        let mut readings = self.near(word, letters, known)?;
        if readings.is_empty()
            && longer.is_empty()
            && (known == 0 || may_be_joined)
            && let Some(text) = self.halves(word, may_be_joined)?
        {
            readings.push(Reading { text, errors: 1 });
        }
        readings.extend(longer.into_iter().map(|(text, _)| Reading { text, errors: 0 }));
        Ok(readings)
    }

    fn near(&self, word: &str, letters: usize, known: u64) -> Result<Vec<Reading>, SearchError> {
        let errors_max = match letters {
            ONE_ERROR_LETTERS_MIN..TWO_ERRORS_LETTERS_MIN => 1,
            TWO_ERRORS_LETTERS_MIN..=LETTERS_MAX => 2,
            _ => return Ok(Vec::new()),
        };
        let ratio = if self.trust == Trust::Typed { FREQUENT_RATIO } else { DOUBTED_RATIO };
        if known * ratio * PACKAGES_PER_WORD_MIN > self.vocabulary.packages() {
            return Ok(Vec::new());
        }
        let wanted = (known * ratio).max(if letters < SHORT_LETTERS { SHORT_PACKAGES_MIN } else { 1 });
        let mut near = self.vocabulary.near(word, errors_max, wanted)?;
        near.sort_by(|left, right| likelihood(right).cmp(&likelihood(left)).then_with(|| left.text.cmp(&right.text)));
        near.truncate(NEAR_MAX);
        let first = near.first().map_or(0, |near| near.packages);
        near.retain(|near| near.packages * PACKAGES_SHARE >= first);
        Ok(near.into_iter().map(|NearWord { text, errors, .. }| Reading { text, errors }).collect())
    }

    /// Two words as one, where packages have it: `type script` is typescript.
    pub fn joined(&self, left: &str, right: &str) -> Result<Option<Joined>, SearchError> {
        let text = format!("{left}{right}");
        let packages = self.vocabulary.packages_with(&text)?;
        if packages == 0 {
            return Ok(None);
        }
        let rarer = self.vocabulary.packages_with(left)?.min(self.vocabulary.packages_with(right)?);
        Ok(Some(Joined { text, is_meant: packages >= rarer * JOINED_RATIO }))
    }

    /// `imageviewer` → `image viewer`, at the place where both halves are most frequent.
    fn halves(&self, word: &str, may_be_joined: bool) -> Result<Option<String>, SearchError> {
        let places: Vec<usize> = word.char_indices().map(|(at, _)| at).take(LETTERS_MAX).collect();
        let in_small_registry = self.vocabulary.packages().div_ceil(PACKAGES_PER_HALF_MAX).clamp(1, HALF_PACKAGES_MIN);
        let packages_min = if may_be_joined { in_small_registry } else { HALF_PACKAGES_MIN };
        let mut best: Option<(u64, String)> = None;
        for at in places.iter().skip(HALF_LETTERS_MIN).take((places.len() + 1).saturating_sub(2 * HALF_LETTERS_MIN)) {
            let (left, right) = word.split_at(*at);
            let packages = self.vocabulary.packages_with(left)?.min(self.vocabulary.packages_with(right)?);
            if packages >= packages_min && best.as_ref().is_none_or(|(most, _)| packages > *most) {
                best = Some((packages, format!("{left} {right}")));
            }
        }
        Ok(best.map(|(_, text)| text))
    }
}

/// Each error makes a word a hundred times less likely.
fn likelihood(near: &NearWord) -> u64 {
    near.packages * 10_000 / 100_u64.pow(near.errors as u32)
}
