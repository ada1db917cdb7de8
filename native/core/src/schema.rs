use std::collections::HashSet;

use tantivy::schema::{
    FAST, Field, INDEXED, IndexRecordOption, NumericOptions, Schema, TextFieldIndexing, TextOptions,
};
use tantivy::{TantivyDocument, Term};

use crate::document::{Document, fold_name, order_of, split_key};
use crate::tokenizer::{self, words_in};

/// Raised whenever the fields, a tokenizer or the meaning of a stored value changes: an index of another version is
/// rebuilt from the state.
pub const SCHEMA_VERSION: u32 = 11;

/// Characters of a summary. What comes later in a long line says less. Same in src/search/memory-texts.ts.
const SUMMARY_CHARACTERS_MAX: usize = 200;

#[derive(Debug, Clone)]
pub struct Fields {
    /// `namespace/name`: the term of an upsert.
    pub key: Field,
    /// Folded key and folded name, for exact matches.
    pub exact_key: Field,
    pub exact_name: Field,
    /// Name, then key: breaks ties and leads back to the key. Fast.
    pub order: Field,
    pub number: Field,
    /// Namespace and name in parts and joined.
    pub name: Field,
    /// Keywords and categories in parts and joined, for free text.
    pub topic: Field,
    pub description: Field,
    /// The beginning of the first line of the description, which says most.
    pub summary: Field,
    /// Stems of the words of names that have one, two or three of them.
    pub short_names: [Field; 3],
    /// Stems of name, keywords and categories, to find other forms of their words.
    pub form: Field,
    /// Beginnings of the words of name, keywords and categories, and those of the whole folded name.
    pub beginning: Field,
    pub name_beginning: Field,
    /// Words of all these texts as they are written: the vocabulary.
    pub word: Field,
    pub namespace: Field,
    pub kind: Field,
    pub keyword: Field,
    pub category: Field,
    pub author: Field,
    pub license: Field,
    pub language: Field,
    pub capability: Field,
    /// Whole entry, name and mail address of each author.
    pub author_form: Field,
    /// The license, and each one in an expression.
    pub license_form: Field,
    /// Folded keys of the packages that this one depends on.
    pub dependency: Field,
    pub name_words: Field,
    pub quality: Field,
    pub published_at: Field,
    pub yanked: Field,
}

pub fn schema() -> (Schema, Fields) {
    let text = |tokenizer: &str, record| {
        TextOptions::default().set_indexing_options(
            TextFieldIndexing::default().set_tokenizer(tokenizer).set_index_option(record).set_fieldnorms(true),
        )
    };
    let exact = |tokenizer: &str| {
        TextOptions::default().set_indexing_options(
            TextFieldIndexing::default()
                .set_tokenizer(tokenizer)
                .set_index_option(IndexRecordOption::Basic)
                .set_fieldnorms(false),
        )
    };
    // Indexed without case, kept in a column as written (facets show it).
    let facet = || exact(tokenizer::FOLDED).set_fast(Some("raw"));
    let positions = IndexRecordOption::WithFreqsAndPositions;
    let number = || NumericOptions::from(FAST);

    let mut builder = Schema::builder();
    let fields = Fields {
        key: builder.add_text_field("key", exact("raw").set_stored()),
        exact_key: builder.add_text_field("exact_key", exact("raw")),
        exact_name: builder.add_text_field("exact_name", exact("raw")),
        order: builder.add_text_field("order", TextOptions::default().set_fast(Some("raw"))),
        number: builder.add_u64_field("number", number()),
        name: builder.add_text_field("name", text(tokenizer::NAME, positions)),
        topic: builder.add_text_field("topic", text(tokenizer::NAME, positions)),
        description: builder.add_text_field("description", text(tokenizer::ENGLISH, positions)),
        summary: builder.add_text_field("summary", text(tokenizer::ENGLISH, positions)),
        short_names: ["name_of_one", "name_of_two", "name_of_three"]
            .map(|name| builder.add_text_field(name, exact(tokenizer::FORMS))),
        form: builder.add_text_field("form", text(tokenizer::FORMS, IndexRecordOption::WithFreqs)),
        beginning: builder.add_text_field("beginning", exact(tokenizer::BEGINNINGS)),
        name_beginning: builder.add_text_field("name_beginning", exact(tokenizer::NAME_BEGINNINGS)),
        word: builder.add_text_field("word", exact(tokenizer::NAME)),
        namespace: builder.add_text_field("namespace", facet()),
        kind: builder.add_text_field("kind", facet()),
        keyword: builder.add_text_field("keyword", facet()),
        category: builder.add_text_field("category", facet()),
        author: builder.add_text_field("author", facet()),
        license: builder.add_text_field("license", facet()),
        language: builder.add_text_field("language", facet()),
        capability: builder.add_text_field("capability", facet()),
        license_form: builder.add_text_field("license_form", exact(tokenizer::FOLDED)),
        author_form: builder.add_text_field("author_form", exact(tokenizer::FOLDED)),
        dependency: builder.add_text_field("dependency", exact("raw")),
        name_words: builder.add_u64_field("name_words", number()),
        quality: builder.add_f64_field("quality", number()),
        published_at: builder.add_u64_field("published_at", number()),
        yanked: builder.add_bool_field("yanked", NumericOptions::from(FAST | INDEXED)),
    };
    (builder.build(), fields)
}

impl Fields {
    pub fn key_term(&self, key: &str) -> Term {
        Term::from_field_text(self.key, key)
    }

    pub fn to_tantivy(&self, source: &Document) -> TantivyDocument {
        let (namespace, name) = split_key(&source.key);
        let mut document = TantivyDocument::default();
        document.add_text(self.key, &source.key);
        document.add_text(self.exact_key, fold_name(&source.key));
        document.add_text(self.exact_name, fold_name(name));
        document.add_text(self.order, order_of(&source.key));
        document.add_u64(self.number, source.package_number);
        document.add_text(self.name, &source.key);
        document.add_text(self.form, &source.key);
        document.add_text(self.beginning, &source.key);
        document.add_text(self.name_beginning, fold_name(name));
        if let Some(field) = words_in(name).checked_sub(1).and_then(|others| self.short_names.get(others)) {
            document.add_text(*field, name);
        }
        document.add_text(self.word, &source.key);
        document.add_text(self.kind, &source.kind);
        document.add_u64(self.name_words, words_in(name) as u64);
        document.add_f64(self.quality, source.quality);
        document.add_u64(self.published_at, source.published_at_ms);
        document.add_bool(self.yanked, source.yanked);
        let summary = source.description.as_deref().and_then(summary_of);
        let single = [
            (self.namespace, namespace),
            (self.description, source.description.as_deref()),
            (self.word, summary),
            (self.summary, summary),
            (self.license, source.license.as_deref()),
            (self.language, source.language.as_deref()),
        ];
        for (field, value) in single {
            if let Some(value) = value {
                document.add_text(field, value);
            }
        }
        let many = [
            (self.keyword, &source.keywords),
            (self.topic, &source.keywords),
            (self.form, &source.keywords),
            (self.beginning, &source.keywords),
            (self.word, &source.keywords),
            (self.category, &source.categories),
            (self.topic, &source.categories),
            (self.form, &source.categories),
            (self.beginning, &source.categories),
            (self.word, &source.categories),
            (self.author, &source.authors),
            (self.capability, &source.capabilities),
            (self.author_form, &source.author_forms),
            (self.license_form, &source.license_forms),
        ];
        for (field, values) in many {
            // Once, however it is spelled: whoever counts values counts packages.
            let mut seen = HashSet::new();
            for value in values {
                if seen.insert(value.to_lowercase()) {
                    document.add_text(field, value);
                }
            }
        }
        for dependency in &source.dependencies {
            document.add_text(self.dependency, fold_name(dependency));
        }
        document
    }
}

/// Returns the first line, cut between words.
fn summary_of(description: &str) -> Option<&str> {
    let line = description.trim().lines().next()?;
    let Some((end, _)) = line.char_indices().nth(SUMMARY_CHARACTERS_MAX) else { return Some(line) };
    let start = &line[..end];
    Some(start.rfind(' ').map_or(start, |blank| &start[..blank]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_summary_is_the_first_line_and_a_long_one_ends_between_words() {
        assert_eq!(summary_of("\n One line.\nAnother"), Some("One line."));
        assert_eq!(summary_of(" "), None);
        let words = "größe ".repeat(40);
        assert_eq!(summary_of(&words), Some("größe ".repeat(33).trim_end()));
        assert_eq!(summary_of(&"ß".repeat(300)), Some("ß".repeat(200).as_str()));
    }
}
