use tantivy::tokenizer::{
    AsciiFoldingFilter, Language, LowerCaser, RawTokenizer, RemoveLongFilter, StopWordFilter, TextAnalyzer, Token,
    TokenStream, Tokenizer, TokenizerManager,
};

use crate::beginnings::Beginnings;
use crate::prose::{ProseTokenizer, is_cjk};
use crate::stems::EnglishStems;

/// Tokenizers by the names under which the schema knows them.
pub const NAME: &str = "ggen_name";
pub const NAME_PARTS: &str = "ggen_name_parts";
pub const FORMS: &str = "ggen_forms";
pub const BEGINNINGS: &str = "ggen_beginnings";
pub const NAME_BEGINNINGS: &str = "ggen_name_beginnings";
pub const FOLDED: &str = "ggen_folded";
pub const ENGLISH: &str = "ggen_english";

/// Bytes; longer words are noise (hashes, base64) and are not indexed.
const WORD_BYTES_MAX: usize = 130;

pub fn register(manager: &TokenizerManager) {
    let name = |joined| {
        TextAnalyzer::builder(NameTokenizer::new(joined))
            .filter(RemoveLongFilter::limit(WORD_BYTES_MAX))
            .filter(LowerCaser)
            .filter(AsciiFoldingFilter)
            .build()
    };
    manager.register(NAME, name(true));
    manager.register(NAME_PARTS, name(false));
    manager.register(
        FORMS,
        TextAnalyzer::builder(NameTokenizer::new(false))
            .filter(RemoveLongFilter::limit(WORD_BYTES_MAX))
            .filter(LowerCaser)
            .filter(AsciiFoldingFilter)
            .filter(EnglishStems::default())
            .build(),
    );
    manager.register(
        BEGINNINGS,
        TextAnalyzer::builder(NameTokenizer::new(true))
            .filter(RemoveLongFilter::limit(WORD_BYTES_MAX))
            .filter(LowerCaser)
            .filter(AsciiFoldingFilter)
            .filter(Beginnings)
            .build(),
    );
    manager.register(NAME_BEGINNINGS, TextAnalyzer::builder(RawTokenizer::default()).filter(Beginnings).build());
    manager.register(FOLDED, TextAnalyzer::builder(RawTokenizer::default()).filter(LowerCaser).build());
    let stop_words = StopWordFilter::new(Language::English).expect("tantivy is built with its stop words");
    manager.register(
        ENGLISH,
        TextAnalyzer::builder(ProseTokenizer::default())
            .filter(RemoveLongFilter::limit(WORD_BYTES_MAX))
            .filter(LowerCaser)
            .filter(AsciiFoldingFilter)
            .filter(stop_words)
            .filter(EnglishStems::default())
            .build(),
    );
}

/// Splits a name into the parts people remember: at everything that is no letter or digit, at camelCase, and between
/// letters and digits. With `joined`, each piece between slashes is also one token, so that `webpack`, `web-pack` and
/// `WebPack` find each other. `@acme/WebPack-cli2` → acme, webpackcli2, web, pack, cli2, cli, 2.
///
/// Several fields of each package are split like this, so it keeps its memory from text to text.
#[derive(Clone, Default)]
pub struct NameTokenizer {
    joined: bool,
    parts: Vec<Part>,
    spans: Vec<Span>,
    token: Token,
}

/// `HTTPServer2` has the parts HTTP, Server and 2.
#[derive(Clone, Copy)]
struct Part {
    from: usize,
    to: usize,
    /// Number of the run of letters and digits that it belongs to.
    word: usize,
}

/// The letters and digits between two bytes of the text are one token.
#[derive(Clone, Copy)]
struct Span {
    from: usize,
    to: usize,
    position: usize,
    position_length: usize,
}

pub struct NameTokens<'a> {
    text: &'a str,
    spans: std::slice::Iter<'a, Span>,
    token: &'a mut Token,
}

impl Tokenizer for NameTokenizer {
    type TokenStream<'a> = NameTokens<'a>;

    fn token_stream<'a>(&'a mut self, text: &'a str) -> NameTokens<'a> {
        self.spans.clear();
        let mut position = 0;
        for piece in text.split(|character: char| character == '/' || character.is_whitespace()) {
            self.push_piece(piece, piece.as_ptr() as usize - text.as_ptr() as usize, &mut position);
        }
        NameTokens { text, spans: self.spans.iter(), token: &mut self.token }
    }
}

impl NameTokenizer {
    fn new(joined: bool) -> Self {
        Self { joined, ..Self::default() }
    }

    fn push_piece(&mut self, piece: &str, offset: usize, position: &mut usize) {
        self.parts.clear();
        split(piece, offset, &mut self.parts);
        let joined = |from, to, position: &usize, parts| Span { from, to, position: *position, position_length: parts };
        if self.joined && self.parts.len() > 1 {
            self.spans.push(joined(offset, offset + piece.len(), position, self.parts.len()));
        }
        let has_words = self.parts.last().is_some_and(|last| last.word > 0);
        for word in self.parts.chunk_by(|one, next| one.word == next.word) {
            if self.joined && has_words && word.len() > 1 {
                self.spans.push(joined(word[0].from, word[word.len() - 1].to, position, word.len()));
            }
            for part in word {
                self.spans.push(joined(part.from, part.to, position, 1));
                *position += 1;
            }
        }
    }
}

impl TokenStream for NameTokens<'_> {
    fn advance(&mut self) -> bool {
        let Some(span) = self.spans.next() else { return false };
        let token = &mut *self.token;
        token.text.clear();
        token.text.extend(self.text[span.from..span.to].chars().filter(|character| character.is_alphanumeric()));
        token.offset_from = span.from;
        token.offset_to = span.to;
        token.position = span.position;
        token.position_length = span.position_length;
        true
    }

    fn token(&self) -> &Token {
        self.token
    }

    fn token_mut(&mut self) -> &mut Token {
        self.token
    }
}

/// How many words a name has; numbers are none.
pub fn words_in(name: &str) -> usize {
    let mut parts = Vec::new();
    split(name, 0, &mut parts);
    parts.iter().filter(|part| !name[part.from..].starts_with(char::is_numeric)).count()
}

/// Adds the parts of a text that begins at `offset`.
fn split(text: &str, offset: usize, parts: &mut Vec<Part>) {
    let mut previous = None;
    let mut words = 0;
    let mut characters = text.char_indices().peekable();
    while let Some((at, current)) = characters.next() {
        if !current.is_alphanumeric() {
            previous = None;
            continue;
        }
        if is_cjk(current) || previous.is_some_and(is_cjk) {
            previous = None;
        }
        let next_is_lower = characters.peek().is_some_and(|(_, next)| next.is_lowercase());
        let begins = previous.is_none_or(|previous: char| {
            previous.is_numeric() != current.is_numeric()
                || (previous.is_lowercase() && current.is_uppercase())
                || (previous.is_uppercase() && current.is_uppercase() && next_is_lower)
        });
        words += usize::from(previous.is_none());
        let to = offset + at + current.len_utf8();
        match parts.last_mut() {
            Some(part) if !begins => part.to = to,
            _ => parts.push(Part { from: offset + at, to, word: words - 1 }),
        }
        previous = Some(current);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tokens(analyzer: &str, text: &str) -> Vec<(String, usize)> {
        let manager = TokenizerManager::new();
        register(&manager);
        let mut analyzer = manager.get(analyzer).expect("registered");
        let mut stream = analyzer.token_stream(text);
        let mut found = Vec::new();
        while stream.advance() {
            found.push((stream.token().text.clone(), stream.token().position));
        }
        found
    }

    fn texts(analyzer: &str, text: &str) -> Vec<String> {
        tokens(analyzer, text).into_iter().map(|(text, _)| text).collect()
    }

    #[test]
    fn a_name_gives_its_parts_and_its_joined_forms() {
        assert_eq!(
            texts(NAME, "@acme/WebPack-cli2"),
            ["acme", "webpackcli2", "webpack", "web", "pack", "cli2", "cli", "2"]
        );
        assert_eq!(texts(NAME, "node_fetch.io"), ["nodefetchio", "node", "fetch", "io"]);
        assert_eq!(texts(NAME, "HTTPServer"), ["httpserver", "http", "server"]);
        assert_eq!(texts(NAME, "react"), ["react"]);
        assert_eq!(texts(NAME, "--"), Vec::<String>::new());
    }

    #[test]
    fn parts_alone_stand_at_consecutive_positions() {
        let expected = [("es", 0), ("6", 1), ("module", 2), ("loader", 3)].map(|(text, at)| (text.to_owned(), at));
        assert_eq!(tokens(NAME_PARTS, "es6-module loader"), expected);
    }

    #[test]
    fn letters_with_accents_are_folded_and_other_scripts_survive() {
        assert_eq!(texts(NAME, "Café"), ["cafe"]);
        assert_eq!(texts(NAME, "日本語"), ["日本語", "日", "本", "語"]);
    }

    #[test]
    fn english_words_are_stemmed_and_stop_words_are_gone() {
        assert_eq!(texts(ENGLISH, "The parsing of Documents"), ["pars", "document"]);
    }
}
