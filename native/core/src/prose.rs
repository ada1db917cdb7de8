//! Splits prose into words. The rules must match src/search/words.ts.

use tantivy::tokenizer::{Token, TokenStream, Tokenizer};

/// Whether a letter is Chinese, Japanese or Korean. Blanks do not separate the words of these scripts, so each letter is indexed as a word.
pub fn is_cjk(letter: char) -> bool {
    matches!(
        letter,
        '\u{3005}'..='\u{9fff}'
            | '\u{ac00}'..='\u{d7ff}'
            | '\u{f900}'..='\u{faff}'
            | '\u{ff66}'..='\u{ff9f}'
            | '\u{20000}'..='\u{3ffff}'
    )
}

/// A word is one CJK letter, or a run of other letters and digits.
#[derive(Clone, Default)]
pub struct ProseTokenizer {
    token: Token,
}

pub struct ProseTokens<'a> {
    text: &'a str,
    /// Byte at which the last word ended.
    end: usize,
    token: &'a mut Token,
}

impl Tokenizer for ProseTokenizer {
    type TokenStream<'a> = ProseTokens<'a>;

    fn token_stream<'a>(&'a mut self, text: &'a str) -> ProseTokens<'a> {
        self.token.reset();
        ProseTokens { text, end: 0, token: &mut self.token }
    }
}

impl TokenStream for ProseTokens<'_> {
    fn advance(&mut self) -> bool {
        let rest = self.text[self.end..].trim_start_matches(|character: char| !character.is_alphanumeric());
        let Some(first) = rest.chars().next() else { return false };
        let bytes = if is_cjk(first) {
            first.len_utf8()
        } else {
            rest.find(|character: char| !character.is_alphanumeric() || is_cjk(character)).unwrap_or(rest.len())
        };
        let from = self.text.len() - rest.len();
        self.end = from + bytes;
        self.token.text.clear();
        self.token.text.push_str(&rest[..bytes]);
        self.token.offset_from = from;
        self.token.offset_to = self.end;
        self.token.position = self.token.position.wrapping_add(1);
        true
    }

    fn token(&self) -> &Token {
        self.token
    }

    fn token_mut(&mut self) -> &mut Token {
        self.token
    }
}
