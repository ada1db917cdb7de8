//! A text as a person types it, in words. There is no syntax to get wrong.

use crate::document::fold_name;

const QUERY_BYTES_MAX: usize = 1_024;
const QUERY_WORDS_MAX: usize = 32;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Word {
    pub text: String,
    pub quoted: bool,
}

impl Word {
    pub fn as_typed(&self) -> String {
        if self.quoted { format!("\"{}\"", self.text) } else { self.text.clone() }
    }
}

pub fn truncated(text: &str) -> &str {
    let mut end = text.len().min(QUERY_BYTES_MAX);
    while !text.is_char_boundary(end) {
        end -= 1;
    }
    &text[..end]
}

/// [`folded`], of a text as long as a query may be.
pub fn name_of(text: &str) -> String {
    folded(truncated(text.trim()))
}

/// What the text would be as a name: `@acme/Web_Kit` → `acme/web-kit`, `web kit` → `web-kit`.
pub fn folded(text: &str) -> String {
    let plain = text.trim_matches('"').trim().trim_start_matches('@');
    fold_name(&plain.split_whitespace().collect::<Vec<_>>().join("-"))
}

/// Words between blanks; a quoted run is one. A quote that is never closed is a blank.
pub fn words(text: &str) -> Vec<Word> {
    let text = text.replace(['“', '”', '„'], "\"");
    let pieces: Vec<&str> = text.split('"').collect();
    let closed = pieces.len() - (pieces.len() + 1) % 2;
    let mut found = Vec::new();
    for (at, piece) in pieces.iter().enumerate() {
        let quoted = at % 2 == 1 && at < closed;
        if quoted {
            found.push(Word { text: (*piece).to_owned(), quoted });
        } else {
            found.extend(piece.split_whitespace().map(|word| Word { text: word.to_owned(), quoted }));
        }
    }
    found.truncate(QUERY_WORDS_MAX);
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plain(text: &str) -> Vec<(String, bool)> {
        words(text).into_iter().map(|word| (word.text, word.quoted)).collect()
    }

    fn expected(words: &[(&str, bool)]) -> Vec<(String, bool)> {
        words.iter().map(|(text, quoted)| ((*text).to_owned(), *quoted)).collect()
    }

    #[test]
    fn quoted_runs_are_one_word_and_an_unclosed_quote_is_a_blank() {
        assert_eq!(plain(r#"a "b c" d"#), expected(&[("a", false), ("b c", true), ("d", false)]));
        assert_eq!(plain(r#"a "b c"#), expected(&[("a", false), ("b", false), ("c", false)]));
        assert_eq!(plain("“b c”"), expected(&[("b c", true)]));
        assert_eq!(plain(r#"""#), expected(&[]));
        assert_eq!(plain(r#""""#), expected(&[("", true)]));
        assert_eq!(plain(""), expected(&[]));
    }

    #[test]
    fn a_text_is_cut_at_a_character_and_words_at_their_limit() {
        assert_eq!(truncated(&"é".repeat(600)).len(), QUERY_BYTES_MAX);
        assert_eq!(truncated(&format!("a{}", "é".repeat(600))).len(), QUERY_BYTES_MAX - 1);
        assert_eq!(words(&"w ".repeat(40)).len(), QUERY_WORDS_MAX);
    }

    #[test]
    fn a_text_folds_to_the_name_it_would_be() {
        assert_eq!(folded("@Acme/Web_Kit"), "acme/web-kit");
        assert_eq!(folded("web  kit"), "web-kit");
        assert_eq!(folded(r#""web kit""#), "web-kit");
    }
}
