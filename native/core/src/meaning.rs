//! What each word of a text may mean: itself, a synonym, a word that was mistyped or is not finished, or half of a word.

use crate::english::{is_generic, is_sentence_stop_word, synonyms_of};
use crate::error::SearchError;
use crate::pattern::Pattern;
use crate::published::Published;
use crate::reading::{Joined, Reader, Reading, Trust};
use crate::text::Word;
use crate::vocabulary::Vocabulary;
use crate::word_query::{WordClause, WordQueries};
use crate::word_weight::Usage;

/// So many words make a sentence.
pub const SENTENCE_WORDS_MIN: usize = 3;
/// What another word counts in the place of the typed one: with one or two errors, and as a synonym.
const ONE_ERROR_SHARE: f32 = 0.8;
const TWO_ERRORS_SHARE: f32 = 0.25;
const SYNONYM_SHARE: f32 = 0.5;
/// What a longer word counts if packages have the typed one as it is: `ups` is not the beginning of `upstream`.
const LONGER_WORD_SHARE: f32 = 0.03;

/// One for each word, in their order.
pub fn meanings_of(words: &[Word], published: &Published, trust: Trust) -> Result<Vec<Meaning>, SearchError> {
    let mut interpreter = Interpreter {
        published,
        queries: WordQueries::new(&published.fields, &published.tokenizers),
        reader: Reader::new(published, trust),
        is_sentence: words.len() >= SENTENCE_WORDS_MIN,
    };
    let mut meanings = Vec::new();
    while meanings.len() < words.len() {
        meanings.extend(interpreter.first_meanings(&words[meanings.len()..])?);
    }
    Ok(meanings)
}

/// One word of a text, with everything it may mean.
pub struct Meaning {
    /// Absent where there is no letter and no digit.
    pub clause: Option<WordClause>,
    /// What it was most likely meant to be. Absent where it is the end of the word before.
    pub read: Option<String>,
    pub usage: Usage,
    /// Whether it fits nearly any package, as `tool` does.
    pub is_generic: bool,
    /// Whether it is the beginning of a word rather than a word.
    pub is_unfinished: bool,
}

struct Interpreter<'a> {
    published: &'a Published,
    queries: WordQueries<'a>,
    reader: Reader<'a>,
    is_sentence: bool,
}

impl Interpreter<'_> {
    /// Of the first word, or of the first two if packages have them as one.
    fn first_meanings(&mut self, words: &[Word]) -> Result<Vec<Meaning>, SearchError> {
        let word = &words[0];
        let mut first = self.as_typed(word, words.len() == 1)?;
        // Who puts words into quotes means them.
        if word.quoted || !first.narrows() {
            return Ok(vec![first]);
        }
        let typed = self.queries.joined(&word.text);
        if let Some(next) = words.get(1).filter(|next| !next.quoted)
            && let Some(Joined { text, is_meant }) = self.reader.joined(&typed, &self.queries.joined(&next.text))?
            && let mut second = self.as_typed(next, words.len() == 2)?
            && second.narrows()
        {
            for meaning in [&mut first, &mut second] {
                meaning.or(self.queries.known(&text));
            }
            if is_meant {
                (first.read, second.read) = (Some(text), None);
            }
            return Ok(vec![first, second]);
        }
        // The vocabulary lacks other forms of its words, and the everyday words that only long descriptions have.
        let is_everyday = self.is_sentence && first.usage.packages() > 0;
        let is_found = first.usage.packages() > 0 || Vocabulary(self.published).is_named(&typed)?;
        // A name with its namespace is split already.
        let may_be_joined = !is_found && !word.text.contains('/');
        let mut readings = self.reader.readings(&typed, words.len() == 1, may_be_joined)?;
        let is_word = is_everyday || self.reader.is_acronym(&typed)?;
        readings.retain(|reading| reading.errors == 0 || !is_everyday);
        for (at, Reading { text, errors }) in readings.into_iter().enumerate() {
            let share = match errors {
                0 if is_word => LONGER_WORD_SHARE,
                0 => 1.0,
                1 => ONE_ERROR_SHARE,
                _ => TWO_ERRORS_SHARE,
            };
            first.or(self.queries.known(&text).boosted(share));
            first.is_unfinished |= errors == 0 && !is_word;
            if at == 0 && (errors > 0 || !is_word) {
                first.usage = self.usage(&text)?;
            }
            // A plural that no package has is no error to speak of.
            if at == 0 && errors > 0 && typed.strip_suffix('s') != Some(&text) {
                first.read = Some(text);
            }
        }
        Ok(vec![first])
    }

    /// The word, its synonyms, and its spelling without hyphens.
    fn as_typed(&mut self, word: &Word, is_last: bool) -> Result<Meaning, SearchError> {
        let clause = self.queries.word(word, is_last);
        let mut meaning = Meaning {
            clause,
            read: Some(word.as_typed()),
            usage: self.usage(&word.text)?,
            is_generic: false,
            is_unfinished: false,
        };
        if word.quoted {
            return Ok(meaning);
        }
        let lower = word.text.trim_end_matches([',', '.', '?', '!']).to_lowercase();
        if let Some(clause) = &mut meaning.clause {
            clause.is_stop_word |= self.is_sentence && is_sentence_stop_word(&lower);
        }
        meaning.is_generic = is_generic(&lower);
        for synonym in synonyms_of(&lower) {
            meaning.or(self.queries.known(synonym).boosted(SYNONYM_SHARE));
        }
        if lower.contains('-') {
            meaning.or(self.queries.known(&lower.replace('-', "")).boosted(SYNONYM_SHARE));
        }
        Ok(meaning)
    }

    fn usage(&mut self, text: &str) -> Result<Usage, SearchError> {
        let (forms, described) = self.queries.stems(text);
        Usage::of(self.published, &forms, &described)
    }
}

impl Meaning {
    pub fn narrows(&self) -> bool {
        self.clause.as_ref().is_some_and(|clause| !clause.is_stop_word)
    }

    /// Adds another way to match. The best one counts.
    fn or(&mut self, way: Pattern) {
        match self.clause.as_mut().map(|clause| &mut clause.query) {
            Some(Pattern::Best(ways)) => ways.push(way),
            Some(query) => *query = Pattern::Best(vec![std::mem::replace(query, Pattern::NOTHING), way]),
            None => {}
        }
    }
}
