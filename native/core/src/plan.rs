//! From text as a person types it to a pattern. Each word has a weight, and English stop words do not narrow.

use tantivy::tokenizer::TokenizerManager;

use crate::error::SearchError;
use crate::meaning::{Meaning, SENTENCE_WORDS_MIN, meanings_of};
use crate::pattern::{Pattern, term};
use crate::published::Published;
use crate::reading::Trust;
use crate::schema::Fields;
use crate::text::{Word, folded, truncated, words};
use crate::word_query::{PREFIX_LETTERS_MIN, WordQueries};

/// Added where the whole name begins with the whole text: `lod` means lodash before babel-plugin-lodash. Less where the text is a word
/// by itself.
const NAME_BEGINS_SCORE: f32 = 2.0;
const NAME_GOES_ON_SCORE: f32 = 0.09;
/// Added where the whole name is the text as it was read.
const NAME_READ_SCORE: f32 = 0.5;
/// Added for two neighbours that stand side by side in the description, times their mean weight.
const NEIGHBOURS_SCORE: f32 = 0.09;
/// What is left of the weight of a word such as `tool`.
const GENERIC_SHARE: f32 = 0.2;
/// Added for a stop word in the name.
const STOP_WORD_SCORE: f32 = 0.02;

/// A query text, analysed.
pub struct Plan {
    /// The whole text as it would be a name, for exact matches.
    pub folded: String,
    /// The text with the words that were meant; absent where it is as typed.
    pub read: Option<String>,
    /// The words that narrow, the rarest first. Their weights add up to 1.
    words: Vec<(f32, Pattern)>,
    /// Those of them in quotes, and those that are not generic.
    pub quoted: Vec<Pattern>,
    specific: Vec<Pattern>,
    /// Raise scores, and match nothing by themselves.
    extras: Vec<Pattern>,
    /// Text that has nothing searchable in it finds nothing; no text at all finds everything.
    blank: bool,
}

impl Plan {
    pub fn new(text: &str, published: &Published, trust: Trust) -> Result<Self, SearchError> {
        let text = truncated(text.trim());
        let typed = words(text);
        let meanings = meanings_of(&typed, published, trust)?;
        let read: Vec<&str> = meanings.iter().filter_map(|meaning| meaning.read.as_deref()).collect();
        let as_typed: Vec<String> = typed.iter().map(Word::as_typed).collect();
        let read = Some(read.join(" ")).filter(|read| *read != as_typed.join(" "));
        let fields = &published.fields;
        let mut queries = WordQueries::new(fields, &published.tokenizers);

        // Stop words narrow only if there are no other words.
        let has_others = meanings.iter().any(Meaning::narrows);
        let (mut narrowing, mut extras) = (Vec::new(), Vec::new());
        for (at, (meaning, word)) in meanings.iter().zip(&typed).enumerate() {
            let Some(clause) = &meaning.clause else { continue };
            if clause.is_stop_word && has_others {
                extras.push(term(fields.name, &queries.joined(&word.text)).scoring(STOP_WORD_SCORE));
            } else {
                let share = if meaning.is_generic { GENERIC_SHARE } else { 1.0 };
                let weight = share * meaning.usage.weight(published.visible.packages());
                narrowing.push((at, weight, &clause.query));
            }
        }
        let sum: f32 = narrowing.iter().map(|(_, weight, _)| weight).sum();
        for ((first, one, _), (second, other, _)) in narrowing.iter().zip(narrowing.iter().skip(1)) {
            if first + 1 == *second && !typed[*first].quoted && !typed[*second].quoted {
                let pair = queries.neighbours(&typed[*first].text, &typed[*second].text);
                extras.push(pair.scoring(NEIGHBOURS_SCORE * (one + other) / 2.0 / sum));
            }
        }
        let folded_text = folded(text);
        if folded_text.chars().count() >= PREFIX_LETTERS_MIN {
            let is_unfinished = meanings.last().is_some_and(|meaning| meaning.is_unfinished);
            let score = if is_unfinished { NAME_BEGINS_SCORE } else { NAME_GOES_ON_SCORE };
            extras.push(queries.names_beginning(&folded_text, score));
        }
        if let Some(name) = read.as_deref().map(folded) {
            extras.push(term(fields.exact_name, &name).scoring(NAME_READ_SCORE));
            extras.push(queries.names_beginning(&name, NAME_GOES_ON_SCORE));
        }
        narrowing.sort_by_key(|(at, ..)| meanings[*at].usage.packages());
        let words = narrowing.iter().map(|(_, weight, query)| (weight / sum, (*query).clone())).collect();
        let those = |is_one: &dyn Fn(usize) -> bool| -> Vec<Pattern> {
            narrowing.iter().filter(|(at, ..)| is_one(*at)).map(|(.., query)| (*query).clone()).collect()
        };
        let (quoted, specific) = (those(&|at| typed[at].quoted), those(&|at| !meanings[at].is_generic));
        Ok(Self { folded: folded_text, read, words, quoted, specific, extras, blank: text.is_empty() })
    }

    /// True when every package is meant.
    pub fn is_blank(&self) -> bool {
        self.blank
    }

    /// Whether a package may lack a word.
    pub fn has_several_words(&self) -> bool {
        self.words.len() > 1
    }

    /// Whether so many words narrow that a good package may well lack one.
    pub fn is_sentence(&self) -> bool {
        self.words.len() >= SENTENCE_WORDS_MIN
    }

    /// Finds packages that have words of this weight: 1 is all words, 0 is any. Scores do not depend on it.
    pub fn covering(&self, weight_min: f32) -> Pattern {
        if self.blank {
            return Pattern::Everything;
        }
        Pattern::Covering(self.words.clone(), weight_min).raised_by(self.extras.clone())
    }

    /// Whether it has both a generic word and another one.
    pub fn has_generic_word(&self) -> bool {
        (1..self.words.len()).contains(&self.specific.len())
    }

    /// Finds packages with any word. A generic one is not enough.
    pub fn any_word(&self) -> Pattern {
        let needed = self.has_generic_word().then(|| Pattern::Any(self.specific.clone()));
        self.covering(0.0).only_with(needed.into_iter().collect())
    }
}

/// One word of a text, and what it means to a search.
pub struct TypedWord {
    pub text: String,
    pub quoted: bool,
    /// Its letters and digits, as names have them.
    pub joined: String,
    /// Absent where it has no letter and no digit.
    pub query: Option<Pattern>,
    pub is_stop_word: bool,
}

pub fn typed_words(text: &str, fields: &Fields, tokenizers: &TokenizerManager) -> Vec<TypedWord> {
    let words = words(truncated(text.trim()));
    let mut queries = WordQueries::new(fields, tokenizers);
    let last = words.len().saturating_sub(1);
    let mut typed = Vec::with_capacity(words.len());
    for (at, word) in words.into_iter().enumerate() {
        let joined = queries.joined(&word.text);
        let clause = queries.word(&word, at == last);
        let is_stop_word = clause.as_ref().is_some_and(|clause| clause.is_stop_word);
        let query = clause.map(|clause| clause.query);
        typed.push(TypedWord { text: word.text, quoted: word.quoted, joined, query, is_stop_word });
    }
    typed
}
