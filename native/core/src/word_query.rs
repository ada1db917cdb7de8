//! The pattern of one word: in which fields it counts how much.

use tantivy::schema::Field;
use tantivy::tokenizer::{TextAnalyzer, TokenStream, TokenizerManager};

use crate::beginnings::BEGINNING_LETTERS_MAX;
use crate::pattern::{Pattern, phrase, term};
use crate::schema::Fields;
use crate::text::Word;
use crate::tokenizer::{ENGLISH, FORMS, NAME_PARTS};

/// Letters from which on the last word is also a beginning: one letter would match half of everything.
pub const PREFIX_LETTERS_MIN: usize = 2;

const NAME_BOOST: f32 = 2.0;
const TOPIC_BOOST: f32 = 2.0;
const SUMMARY_BOOST: f32 = 1.0;
const DESCRIPTION_BOOST: f32 = 0.5;
/// Another form of a word in name, keywords and categories.
const FORM_BOOST: f32 = 1.0;
/// Score of a word that is the whole name; half of it where the name has two words, a third where it has three.
const WHOLE_NAME_SCORE: f32 = 40.0;
/// Added to an exact hit on the joined form over hits on its parts.
const JOINED_BOOST: f32 = 1.5;
/// Score of a match by beginning, below that of nearly any whole word.
const BEGINNING_SCORE: f32 = 1.0;
/// Two neighbours that stand side by side in the first line of a description, and anywhere in it.
const SUMMARY_PHRASE_BOOST: f32 = 2.5;
const PHRASE_BOOST: f32 = 1.0;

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
            counted.push(phrase_of(fields.name, &parts).boosted(NAME_BOOST));
            counted.push(phrase_of(fields.topic, &parts).boosted(TOPIC_BOOST));
            if !english.is_empty() {
                counted.push(phrase(fields.description, &english).boosted(DESCRIPTION_BOOST));
            }
        } else {
            let mut in_name = vec![parts_in(fields.name, &parts).boosted(NAME_BOOST)];
            if is_last && parts.iter().map(|part| part.chars().count()).sum::<usize>() >= PREFIX_LETTERS_MIN {
                // The better of both counts, not their sum: the last word weighs no more than the others for being a beginning too.
                in_name.push(self.beginning(&parts));
            }
            counted.push(Pattern::Best(in_name));
            counted.push(parts_in(fields.topic, &parts).boosted(TOPIC_BOOST));
            let forms = texts(&mut self.forms, &word.text);
            counted.push(Pattern::All(forms.iter().map(|form| term(fields.form, form)).collect()).boosted(FORM_BOOST));
            counted.extend(self.shares_of_names(&forms));
            if !english.is_empty() {
                for (field, boost) in [(fields.summary, SUMMARY_BOOST), (fields.description, DESCRIPTION_BOOST)] {
                    counted
                        .push(Pattern::All(english.iter().map(|(_, text)| term(field, text)).collect()).boosted(boost));
                }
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

    /// Neighbours that stand side by side. They raise scores, and need not match.
    pub fn neighbours(&mut self, words: &[Word]) -> Vec<Pattern> {
        let mut found: Vec<Pattern> = Vec::new();
        for pair in words.windows(2).filter(|pair| pair.iter().all(|word| !word.quoted)) {
            let english = tokens(&mut self.english, &format!("{} {}", pair[0].text, pair[1].text));
            if english.len() == 2 {
                found.push(phrase(self.fields.summary, &english).boosted(SUMMARY_PHRASE_BOOST));
                found.push(phrase(self.fields.description, &english).boosted(PHRASE_BOOST));
            }
        }
        found
    }
}

/// All parts, or their joined form.
fn parts_in(field: Field, parts: &[String]) -> Pattern {
    let exact = Pattern::All(parts.iter().map(|part| term(field, part)).collect());
    if parts.len() == 1 {
        return exact;
    }
    Pattern::Best(vec![exact, term(field, &parts.concat()).boosted(JOINED_BOOST)])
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
