//! What a search text demands beyond its words: what a package must have, and what it must not have.

use serde::Deserialize;
use tantivy::tokenizer::TokenizerManager;

use crate::document::fold_name;
use crate::error::SearchError;
use crate::filter::{Filter, any_of, check_values};
use crate::pattern::{Pattern, phrase, term};
use crate::published::Published;
use crate::schema::Fields;
use crate::text::Word;
use crate::tokenizer::NAME_PARTS;
use crate::word_query::{WordQueries, tokens};

/// See `SearchConditions` in src/search/search-conditions.ts.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct Conditions {
    pub required: Traits,
    pub excluded: Traits,
}

/// Each list is any-of; an empty one says nothing.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct Traits {
    pub facets: Filter,
    pub name_words: Vec<String>,
    pub authors: Vec<String>,
    pub licenses: Vec<String>,
    pub dependencies: Vec<String>,
    pub words: Vec<String>,
}

impl Conditions {
    pub fn check(&self) -> Result<(), SearchError> {
        self.required.check()?;
        self.excluded.check()
    }

    /// Restricts `query` to packages that meet these conditions, without touching scores.
    pub fn restrict(&self, query: Pattern, published: &Published) -> Pattern {
        let Published { fields, tokenizers, .. } = published;
        query.only_with(self.required.queries(fields, tokenizers)).without(self.excluded.queries(fields, tokenizers))
    }
}

impl Traits {
    fn check(&self) -> Result<(), SearchError> {
        self.facets.check()?;
        check_values([&self.name_words, &self.authors, &self.licenses, &self.dependencies, &self.words])
    }

    /// One query for each list that has values.
    fn queries(&self, fields: &Fields, tokenizers: &TokenizerManager) -> Vec<Pattern> {
        let mut words = WordQueries::new(fields, tokenizers);
        let mut found = self.facets.queries(fields);
        let names = self.name_words.iter().map(|value| in_name(value, fields, tokenizers));
        found.extend(any(names.collect()));
        found.extend(any_of(fields.author_form, &self.authors, |author| author.to_lowercase()));
        found.extend(any_of(fields.license_form, &self.licenses, |license| license.to_lowercase()));
        found.extend(any_of(fields.dependency, &self.dependencies, fold_name));
        let anywhere = self.words.iter().map(|value| {
            let quoted = Word { text: value.clone(), quoted: true };
            words.word(&quoted, false).map_or(Pattern::NOTHING, |clause| clause.query)
        });
        found.extend(any(anywhere.collect()));
        found
    }
}

/// Its words side by side, or as one.
fn in_name(value: &str, fields: &Fields, tokenizers: &TokenizerManager) -> Pattern {
    let mut analyzer = tokenizers.get(NAME_PARTS).expect("registered with every index");
    let parts = tokens(&mut analyzer, value);
    let joined: String = parts.iter().map(|(_, part)| part.as_str()).collect();
    let side_by_side = phrase(fields.name, &parts);
    if parts.len() > 1 { Pattern::Any(vec![side_by_side, term(fields.name, &joined)]) } else { side_by_side }
}

fn any(queries: Vec<Pattern>) -> Option<Pattern> {
    (!queries.is_empty()).then_some(Pattern::Any(queries))
}
