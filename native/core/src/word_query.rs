//! The pattern of one word: in which fields it counts how much. The sum is its term frequency in BM25F.

use tantivy::schema::Field;
use tantivy::tokenizer::{TextAnalyzer, TokenStream, TokenizerManager};

use crate::beginnings::BEGINNING_LETTERS_MAX;
use crate::pattern::{Pattern, frequency, phrase, term};
use crate::schema::Fields;
use crate::text::Word;
use crate::tokenizer::{ENGLISH, FORMS, NAME_PARTS};

/// Letters from which on the last word is also a beginning: one letter would match half of everything.
pub const PREFIX_LETTERS_MIN: usize = 2;

/// What a word scores as it is written in the name, and in keywords and categories.
const NAME_SCORE: f32 = 1.3;
const TOPIC_SCORE: f32 = 0.5;
/// Added for any form of it there.
const FORM_SCORE: f32 = 1.0;
/// Added for a word that is the whole name; half of it where the name has two words, a third where it has three.
const WHOLE_NAME_SCORE: f32 = 10.0;
/// For each time in the summary, and in the whole description, if these are of average length.
const SUMMARY_SCORE: f32 = 1.4;
const DESCRIPTION_SCORE: f32 = 0.6;
/// How much their length counts: `b` of BM25.
const SUMMARY_LENGTH_SHARE: f32 = 0.9;
const DESCRIPTION_LENGTH_SHARE: f32 = 0.25;
/// A word of several parts that a name has as one word.
const JOINED_SCORE: f32 = 2.5;
/// A match by beginning, below that of nearly any whole word.
const BEGINNING_SCORE: f32 = 0.12;

pub struct WordClause {
    pub query: Pattern,
    pub is_stop_word: bool,
}

/// Makes the queries of words.
pub struct WordQueries<'a> {
    fields: &'a Fields,
    parts: TextAnalyzer,
    forms: TextAnalyzer,
    english: TextAnalyzer,
}

impl<'a> WordQueries<'a> {
    pub fn new(fields: &'a Fields, tokenizers: &TokenizerManager) -> Self {
        let analyzer = |name| tokenizers.get(name).expect("registered with every index");
        Self { fields, parts: analyzer(NAME_PARTS), forms: analyzer(FORMS), english: analyzer(ENGLISH) }
    }

    /// Letters and digits of a word, as names have them.
    pub fn joined(&mut self, text: &str) -> String {
        texts(&mut self.parts, text).concat()
    }

    /// The stems of a word as names have them, and as descriptions do.
    pub fn stems(&mut self, text: &str) -> (Vec<String>, Vec<String>) {
        (texts(&mut self.forms, text), texts(&mut self.english, text))
    }

    /// Words of the vocabulary, none of which is unfinished.
    pub fn known(&mut self, text: &str) -> Pattern {
        let word = Word { text: text.to_owned(), quoted: false };
        self.word(&word, false).map_or(Pattern::NOTHING, |clause| clause.query)
    }

    /// Absent when the word has no letter and no digit.
    pub fn word(&mut self, word: &Word, is_last: bool) -> Option<WordClause> {
        let parts = texts(&mut self.parts, &word.text);
        let english = tokens(&mut self.english, &word.text);
        if parts.is_empty() {
            return None;
        }
        let fields = self.fields;
        let mut counted: Vec<Pattern> = Vec::new();
        if word.quoted {
            counted.push(phrase_of(fields.name, &parts).scoring(NAME_SCORE + FORM_SCORE));
            counted.push(phrase_of(fields.topic, &parts).scoring(TOPIC_SCORE + FORM_SCORE));
            counted.push(phrase(fields.summary, &english).scoring(SUMMARY_SCORE));
            counted.push(phrase(fields.description, &english).scoring(DESCRIPTION_SCORE));
        } else {
            let mut in_name = vec![parts_in(fields.name, &parts, NAME_SCORE)];
            if is_last && parts.iter().map(|part| part.chars().count()).sum::<usize>() >= PREFIX_LETTERS_MIN {
                // The better of both counts, not their sum: the last word weighs no more than the others for being a beginning too.
                in_name.push(self.beginning(&parts));
            }
            counted.push(Pattern::Best(in_name));
            counted.push(parts_in(fields.topic, &parts, TOPIC_SCORE));
            let forms = texts(&mut self.forms, &word.text);
            let in_any_form = Pattern::All(forms.iter().map(|form| term(fields.form, form)).collect());
            counted.push(in_any_form.scoring(FORM_SCORE).raised_by(self.shares_of_names(&forms)));
            for (field, score, length_share) in [
                (fields.summary, SUMMARY_SCORE, SUMMARY_LENGTH_SHARE),
                (fields.description, DESCRIPTION_SCORE, DESCRIPTION_LENGTH_SHARE),
            ] {
                let all = english.iter().map(|(_, text)| frequency(field, text, length_share));
                counted.push(Pattern::All(all.collect()).boosted(score / english.len().max(1) as f32));
            }
        }
        Some(WordClause { query: Pattern::Any(counted), is_stop_word: english.is_empty() })
    }

    /// Names and topics with a word that begins so, however it is split.
    fn beginning(&self, parts: &[String]) -> Pattern {
        let fields = self.fields;
        let mut ways = vec![self.beginning_of_word(&parts.concat())];
        if let [before @ .., last] = parts
            && !before.is_empty()
        {
            let mut all: Vec<_> = before.iter().map(|part| term(fields.name, part)).collect();
            all.push(self.beginning_of_word(last));
            ways.push(Pattern::All(all));
        }
        // All score alike, so that the rarest completion does not win.
        Pattern::Best(ways).scoring(BEGINNING_SCORE)
    }

    fn beginning_of_word(&self, text: &str) -> Pattern {
        let fields = self.fields;
        if text.chars().count() <= BEGINNING_LETTERS_MAX {
            return term(fields.beginning, text);
        }
        Pattern::Best(vec![
            Pattern::Prefix(fields.name, text.to_owned()),
            Pattern::Prefix(fields.topic, text.to_owned()),
        ])
    }

    /// Whole names that begin with a folded text.
    pub fn names_beginning(&self, folded: &str, score: f32) -> Pattern {
        let fields = self.fields;
        let names = match folded.chars().count() <= BEGINNING_LETTERS_MAX {
            true => term(fields.name_beginning, folded),
            false => Pattern::Prefix(fields.exact_name, folded.to_owned()),
        };
        names.scoring(score)
    }

    /// The fewer words a name has, the more each of them says.
    fn shares_of_names(&self, forms: &[String]) -> Vec<Pattern> {
        let words: Vec<&String> = forms.iter().filter(|form| !form.starts_with(char::is_numeric)).collect();
        if words.is_empty() {
            return Vec::new();
        }
        let share = |(others, field): (usize, &Field)| {
            let all = Pattern::All(words.iter().map(|word| term(*field, word)).collect());
            let score = WHOLE_NAME_SCORE * words.len() as f32 / (others + 1) as f32;
            all.scoring(score)
        };
        self.fields.short_names.iter().enumerate().skip(words.len() - 1).map(share).collect()
    }

    /// Descriptions in which two words stand side by side.
    pub fn neighbours(&mut self, first: &str, second: &str) -> Pattern {
        let english = tokens(&mut self.english, &format!("{first} {second}"));
        if english.len() == 2 { phrase(self.fields.description, &english) } else { Pattern::NOTHING }
    }
}

/// All parts, or their joined form.
fn parts_in(field: Field, parts: &[String], score: f32) -> Pattern {
    let exact = Pattern::All(parts.iter().map(|part| term(field, part)).collect()).scoring(score);
    if parts.len() == 1 {
        return exact;
    }
    Pattern::Best(vec![exact, term(field, &parts.concat()).scoring(JOINED_SCORE)])
}

fn phrase_of(field: Field, parts: &[String]) -> Pattern {
    let positioned: Vec<(usize, String)> = parts.iter().cloned().enumerate().collect();
    phrase(field, &positioned)
}

fn texts(analyzer: &mut TextAnalyzer, text: &str) -> Vec<String> {
    tokens(analyzer, text).into_iter().map(|(_, text)| text).collect()
}

pub fn tokens(analyzer: &mut TextAnalyzer, text: &str) -> Vec<(usize, String)> {
    let mut stream = analyzer.token_stream(text);
    let mut found = Vec::new();
    while stream.advance() {
        found.push((stream.token().position, stream.token().text.clone()));
    }
    found
}
