//! From text as a person types it to a pattern: words are all-of, the last one also matches as a beginning, words in quotes stand
//! side by side, English stop words do not narrow, and a word is also read as others that may have been meant.

use tantivy::tokenizer::TokenizerManager;

use crate::error::SearchError;
use crate::pattern::{Pattern, term};
use crate::published::Published;
use crate::reading::{Joined, Reader, Trust};
use crate::schema::Fields;
use crate::text::{Word, folded, truncated, words};
use crate::word_query::{PREFIX_LETTERS_MIN, WordClause, WordQueries};

/// Added where the whole name begins with the whole text: `lod` means lodash before babel-plugin-lodash. Less where the text is a word
/// by itself.
const NAME_BEGINS_SCORE: f32 = 80.0;
const NAME_GOES_ON_SCORE: f32 = 20.0;
/// Added where the whole name is the text as it was read.
const NAME_READ_SCORE: f32 = 50.0;
/// What a hit on another reading of a word counts, by the number of errors.
const READING_WEIGHTS: [f32; 3] = [1.0, 0.7, 0.5];
/// Added where all words but one match, if no package has them all.
const MOST_WORDS_SCORE: f32 = 50.0;

/// A query text, analysed.
pub struct Plan {
    /// The whole text as it would be a name, for exact matches.
    pub folded: String,
    /// The text with the words that were meant; absent where it is as typed.
    pub read: Option<String>,
    clauses: Vec<WordClause>,
    /// Raise scores, and match nothing by themselves.
    extras: Vec<Pattern>,
    /// Text that has nothing searchable in it finds nothing; no text at all finds everything.
    blank: bool,
}

impl Plan {
    pub fn new(text: &str, published: &Published, trust: Trust) -> Result<Self, SearchError> {
        let text = truncated(text.trim());
        let words = words(text);
        let fields = &published.fields;
        let mut queries = WordQueries::new(fields, &published.tokenizers);
        let reader = Reader::new(published, trust);
        let mut clauses = Vec::new();
        let mut read: Vec<String> = Vec::new();
        let mut unfinished = false;
        let mut left = words.as_slice();
        while !left.is_empty() {
            let next = meant(left, &mut queries, &reader)?;
            clauses.extend(next.clause);
            read.push(next.text);
            unfinished = next.unfinished;
            left = &left[next.words..];
        }
        let typed: Vec<String> = words.iter().map(as_typed).collect();
        let read = Some(read.join(" ")).filter(|read| *read != typed.join(" "));
        let mut extras = queries.neighbours(&words);
        let folded_text = folded(text);
        if folded_text.chars().count() >= PREFIX_LETTERS_MIN {
            let score = if unfinished { NAME_BEGINS_SCORE } else { NAME_GOES_ON_SCORE };
            extras.push(queries.names_beginning(&folded_text, score));
        }
        if let Some(read) = &read {
            extras.push(term(fields.exact_name, &folded(read)).scoring(NAME_READ_SCORE));
        }
        Ok(Self { folded: folded_text, read, clauses, extras, blank: text.is_empty() })
    }

    /// True when every package is meant.
    pub fn is_blank(&self) -> bool {
        self.blank
    }

    /// Every word that narrows must match.
    pub fn strict(&self) -> Pattern {
        if self.blank {
            return Pattern::Everything;
        }
        let (narrowing, others) = self.words();
        Pattern::All(narrowing).raised_by([others, self.extras.clone()].concat())
    }

    /// Any word that narrows may match. Absent when this would be the same as [`Plan::strict`].
    pub fn relaxed(&self) -> Option<Pattern> {
        let (narrowing, _) = self.words();
        if narrowing.len() < 2 {
            return None;
        }
        let mut extras = self.extras.clone();
        if narrowing.len() > 2 {
            extras.push(Pattern::AllButOne(narrowing.clone()).scoring(MOST_WORDS_SCORE));
        }
        Some(Pattern::Any(narrowing).raised_by(extras))
    }

    /// Those that narrow, and the others. Stop words narrow only if there are no other words.
    fn words(&self) -> (Vec<Pattern>, Vec<Pattern>) {
        let [words, stop_words] = [false, true].map(|is_stop_word| {
            let clauses = self.clauses.iter().filter(|clause| clause.is_stop_word == is_stop_word);
            clauses.map(|clause| clause.query.clone()).collect::<Vec<_>>()
        });
        if words.is_empty() { (stop_words, words) } else { (words, stop_words) }
    }
}

/// The beginning of a text, with everything it may mean.
struct Meant {
    /// Absent where there is no letter and no digit.
    clause: Option<WordClause>,
    /// What it was most likely meant to be.
    text: String,
    /// How many typed words this is: two that are read as one, or one.
    words: usize,
    /// Whether it is more often the beginning of a word than a word.
    unfinished: bool,
}

fn meant(words: &[Word], queries: &mut WordQueries, reader: &Reader) -> Result<Meant, SearchError> {
    let word = &words[0];
    let is_last = words.len() == 1;
    let clause = queries.word(word, is_last);
    let Some(WordClause { query, is_stop_word: false }) = clause else {
        return Ok(Meant { clause, text: as_typed(word), words: 1, unfinished: false });
    };
    let narrowing = |query| Some(WordClause { query, is_stop_word: false });
    if word.quoted {
        // Who puts words into quotes means them.
        return Ok(Meant { clause: narrowing(query), text: as_typed(word), words: 1, unfinished: false });
    }
    let typed = queries.joined(&word.text);
    if let Some(next) = words.get(1).filter(|next| !next.quoted)
        && let Some(second) = queries.word(next, words.len() == 2).filter(|second| !second.is_stop_word)
        && let Some(Joined { text, is_meant }) = reader.joined(&typed, &queries.joined(&next.text))?
    {
        let ways = vec![Pattern::All(vec![query, second.query]), queries.known(&text)];
        let text = if is_meant { text } else { format!("{} {}", word.text, next.text) };
        return Ok(Meant { clause: narrowing(Pattern::Any(ways)), text, words: 2, unfinished: false });
    }
    let mut text = word.text.clone();
    let mut ways = vec![query];
    let mut unfinished = false;
    for (at, reading) in reader.readings(&typed, is_last)?.into_iter().enumerate() {
        ways.push(queries.known(&reading.text).boosted(READING_WEIGHTS[reading.errors]));
        unfinished |= reading.errors == 0;
        // A plural that no package has is no error to speak of.
        if at == 0 && reading.errors > 0 && typed.strip_suffix('s') != Some(&reading.text) {
            text = reading.text;
        }
    }
    Ok(Meant { clause: narrowing(Pattern::Best(ways)), text, words: 1, unfinished })
}

fn as_typed(word: &Word) -> String {
    if word.quoted { format!("\"{}\"", word.text) } else { word.text.clone() }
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
