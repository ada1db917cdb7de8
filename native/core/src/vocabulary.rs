//! Every word that packages use, with how many of them do. Each segment keeps its own words in the dictionary of one field, so that a
//! commit pays for its own packages only and merges bring the words together.

use std::collections::HashMap;
use std::sync::LazyLock;

use levenshtein_automata::{DFA, Distance, LevenshteinAutomatonBuilder, SINK_STATE};
use tantivy::Term;
use tantivy::query::Bm25StatisticsProvider;
use tantivy_fst::Automaton;

use crate::distance::errors_between;
use crate::error::SearchError;
use crate::published::Published;

/// Most words of one segment that are looked at for one typed word.
const TERMS_MAX: usize = 1_000;
/// Words of fewer packages are looked for in the dictionaries, the others in memory.
const RARE_PACKAGES: u64 = 10;

static ONE_ERROR: LazyLock<LevenshteinAutomatonBuilder> = LazyLock::new(|| LevenshteinAutomatonBuilder::new(1, true));
static TWO_ERRORS: LazyLock<LevenshteinAutomatonBuilder> = LazyLock::new(|| LevenshteinAutomatonBuilder::new(2, true));

pub struct Vocabulary<'a>(pub &'a Published);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NearWord {
    pub text: String,
    pub errors: usize,
    pub packages: u64,
}

impl Vocabulary<'_> {
    pub fn packages(&self) -> u64 {
        self.0.visible.packages()
    }

    /// Packages that were removed count until their segment is merged.
    pub fn packages_with(&self, word: &str) -> Result<u64, SearchError> {
        Ok(self.0.visible.doc_freq(&Term::from_field_text(self.0.fields.word, word))?)
    }

    /// Whether a name, keyword or category has the word, or parts that join to it.
    pub fn is_named(&self, word: &str) -> Result<bool, SearchError> {
        let packages = |field| self.0.visible.doc_freq(&Term::from_field_text(field, word));
        Ok(packages(self.0.fields.name)? > 0 || packages(self.0.fields.topic)? > 0)
    }

    /// Words that begin so, with how many packages have them. Rare ones only if there are no others.
    pub fn beginning_with(&self, beginning: &str) -> Result<Vec<(String, u64)>, SearchError> {
        let frequent = self.0.frequent_words.beginning_with(beginning);
        let frequent = self.visible(frequent.into_iter().map(|(word, packages)| (word.to_owned(), packages)))?;
        if !frequent.is_empty() {
            return Ok(frequent);
        }
        let mut found: HashMap<String, u64> = HashMap::new();
        let end = format!("{beginning}{}", char::MAX);
        for segment in self.0.visible.searcher.segment_readers() {
            let index = segment.inverted_index(self.0.fields.word)?;
            let mut terms = index.terms().range().ge(beginning).lt(&end).into_stream()?;
            let mut left = TERMS_MAX;
            while left > 0 && terms.advance() {
                left -= 1;
                if let Ok(text) = std::str::from_utf8(terms.key()) {
                    *found.entry(text.to_owned()).or_default() += u64::from(terms.value().doc_freq);
                }
            }
        }
        self.visible(found.into_iter())
    }

    /// Takes hidden packages out of the counts, and leaves out the words that only they have.
    fn visible(&self, words: impl Iterator<Item = (String, u64)>) -> Result<Vec<(String, u64)>, SearchError> {
        let mut found = Vec::new();
        for (word, packages) in words {
            let hidden = self.hidden_with(&word)?;
            if packages > hidden {
                found.push((word, packages - hidden));
            }
        }
        Ok(found)
    }

    fn hidden_with(&self, word: &str) -> Result<u64, SearchError> {
        Ok(self.0.visible.hidden_with(&Term::from_field_text(self.0.fields.word, word))?)
    }

    /// Words of at least `packages_min` packages, with at least one error and at most `errors_max` (1 or 2).
    pub fn near(&self, word: &str, errors_max: usize, packages_min: u64) -> Result<Vec<NearWord>, SearchError> {
        let mut near = match packages_min {
            0..RARE_PACKAGES => self.near_of_all(word, errors_max)?,
            _ => self.near_of_frequent(word, errors_max, packages_min)?,
        };
        near.retain(|near| near.packages >= packages_min);
        Ok(near)
    }

    fn near_of_frequent(&self, word: &str, errors_max: usize, packages_min: u64) -> Result<Vec<NearWord>, SearchError> {
        let letters: Vec<char> = word.chars().collect();
        let mut other = Vec::new();
        let mut found: Vec<NearWord> = Vec::new();
        for text in self.0.frequent_words.near(word, errors_max, packages_min) {
            other.clear();
            other.extend(text.chars());
            let Some(errors) = errors_between(&letters, &other, errors_max) else { continue };
            if found.iter().all(|known| known.text != text) {
                found.push(NearWord { text: text.to_owned(), errors, packages: self.packages_with(text)? });
            }
        }
        Ok(found)
    }

    fn near_of_all(&self, word: &str, errors_max: usize) -> Result<Vec<NearWord>, SearchError> {
        let mut found: HashMap<String, NearWord> = HashMap::new();
        let Some(first) = word.chars().next() else { return Ok(Vec::new()) };
        if errors_max == 1 {
            self.collect_near(word, errors_max, &Near(ONE_ERROR.build_dfa(word)), first, true, &mut found)?;
        } else {
            self.collect_near(word, errors_max, &Near(TWO_ERRORS.build_dfa(word)), first, true, &mut found)?;
            // A wrong first letter is two errors already: it is the only one.
            self.collect_near(word, errors_max, &Near(ONE_ERROR.build_dfa(word)), first, false, &mut found)?;
        }
        for near in found.values_mut() {
            near.packages = near.packages.saturating_sub(self.hidden_with(&near.text)?);
        }
        Ok(found.into_values().collect())
    }

    /// Reads words with the same first letter, or only those with another one.
    fn collect_near(
        &self,
        word: &str,
        errors_max: usize,
        automaton: &Near,
        first: char,
        same_first: bool,
        found: &mut HashMap<String, NearWord>,
    ) -> Result<(), SearchError> {
        let letters: Vec<char> = word.chars().collect();
        for segment in self.0.visible.searcher.segment_readers() {
            let index = segment.inverted_index(self.0.fields.word)?;
            let mut near = index.terms().search(automaton);
            if same_first {
                near = near.ge(first.to_string()).lt(format!("{first}{}", char::MAX));
            }
            let mut terms = near.into_stream()?;
            let mut left = TERMS_MAX;
            while left > 0 && terms.advance() {
                left -= 1;
                let Ok(text) = std::str::from_utf8(terms.key()) else { continue };
                if text.starts_with(first) != same_first {
                    continue;
                }
                let packages = u64::from(terms.value().doc_freq);
                if let Some(known) = found.get_mut(text) {
                    known.packages += packages;
                } else if let Some(errors) = errors_between(&letters, &text.chars().collect::<Vec<_>>(), errors_max) {
                    found.insert(text.to_owned(), NearWord { text: text.to_owned(), errors, packages });
                }
            }
        }
        Ok(())
    }
}

/// Accepts the words that are near one.
struct Near(DFA);

impl Automaton for Near {
    type State = u32;

    fn start(&self) -> u32 {
        self.0.initial_state()
    }

    fn is_match(&self, state: &u32) -> bool {
        matches!(self.0.distance(*state), Distance::Exact(_))
    }

    fn can_match(&self, state: &u32) -> bool {
        *state != SINK_STATE
    }

    fn accept(&self, state: &u32, byte: u8) -> u32 {
        self.0.transition(*state, byte)
    }
}
