use serde::Deserialize;
use tantivy::Term;
use tantivy::schema::Field;

use crate::error::{Code, SearchError};
use crate::pattern::{Pattern, term};
use crate::schema::Fields;

/// Same as `SEARCH_LIMITS.filterValuesMax` in src/search/search-index.ts.
const FILTER_VALUES_MAX: usize = 129;

/// Each list is any-of, the lists are all-of; an empty list filters nothing.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct Filter {
    pub kinds: Vec<String>,
    /// A value that ends with a star is a list of prefixes: see `SearchFilter` in src/search/search-index.ts.
    pub namespaces: Vec<String>,
    pub keywords: Vec<String>,
    pub categories: Vec<String>,
    pub authors: Vec<String>,
    pub licenses: Vec<String>,
    pub languages: Vec<String>,
    pub capabilities: Vec<String>,
}

impl Filter {
    pub fn check(&self) -> Result<(), SearchError> {
        check_values([
            &self.kinds,
            &self.namespaces,
            &self.keywords,
            &self.categories,
            &self.authors,
            &self.licenses,
            &self.languages,
            &self.capabilities,
        ])
    }

    /// One query for each list that has values.
    pub fn queries(&self, fields: &Fields) -> Vec<Pattern> {
        let lists = [
            (fields.kind, &self.kinds),
            (fields.keyword, &self.keywords),
            (fields.category, &self.categories),
            (fields.author, &self.authors),
            (fields.license, &self.licenses),
            (fields.language, &self.languages),
            (fields.capability, &self.capabilities),
        ];
        let mut queries: Vec<Pattern> =
            lists.into_iter().filter_map(|(field, values)| any_of(field, values, str::to_lowercase)).collect();
        if !self.namespaces.is_empty() {
            queries.push(Pattern::Any(self.namespaces.iter().map(|value| in_namespace(fields, value)).collect()));
        }
        queries
    }
}

/// Packages in a namespace, or in one of a list of prefixes.
fn in_namespace(fields: &Fields, value: &str) -> Pattern {
    if !value.ends_with('*') {
        return term(fields.namespace, &value.to_lowercase());
    }
    let lines = value.lines().filter_map(|line| {
        let mut prefixes =
            line.split(' ').map(|each| Pattern::Prefix(fields.exact_key, each.trim_end_matches('*').to_owned()));
        let outer = prefixes.next()?;
        Some(outer.without(prefixes.collect()))
    });
    Pattern::Any(lines.collect())
}

pub fn check_values<const LISTS: usize>(lists: [&Vec<String>; LISTS]) -> Result<(), SearchError> {
    if let Some(list) = lists.into_iter().find(|list| list.len() > FILTER_VALUES_MAX) {
        let message = format!("a filter names {} values, at most {FILTER_VALUES_MAX} are allowed", list.len());
        return Err(SearchError::new(Code::Invalid, message));
    }
    Ok(())
}

/// Packages with one of the values; absent where there are none.
pub fn any_of(field: Field, values: &[String], fold: impl Fn(&str) -> String) -> Option<Pattern> {
    (!values.is_empty()).then(|| Pattern::Any(values.iter().map(|value| term(field, &fold(value))).collect()))
}

/// Restricts `query` to packages that are not yanked and pass `filter`, without touching scores.
pub fn restricted(query: Pattern, filter: &Filter, fields: &Fields) -> Pattern {
    let yanked = Pattern::Term(Term::from_field_bool(fields.yanked, true));
    query.only_with(filter.queries(fields)).without(vec![yanked])
}
