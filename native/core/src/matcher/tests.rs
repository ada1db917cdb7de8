//! Random patterns find the same documents, with the same scores, as a slow model on tantivy's own queries.

use std::collections::BTreeMap;

use tantivy::collector::{Count, TopDocs};
use tantivy::indexer::NoMergePolicy;
use tantivy::postings::Postings;
use tantivy::query::{AllQuery, Bm25StatisticsProvider, PhraseQuery, Query, RegexQuery, TermQuery};
use tantivy::schema::{Field, IndexRecordOption, Schema, TEXT};
use tantivy::{DocAddress, DocSet, Index, IndexWriter, Searcher, TERMINATED, Term, doc};

use super::collect;
use super::window::WINDOW_DOCUMENTS;
use crate::pattern::{Pattern, frequency, phrase, term};
use crate::visible::Visible;

/// Segments end inside a window, at its end, at the end of a block of postings, and after one document.
const SEGMENT_DOCUMENTS: [usize; 4] = [2 * WINDOW_DOCUMENTS + 65, WINDOW_DOCUMENTS, 128, 1];
const FIELD: Field = Field::from_field_id(0);

type Found = BTreeMap<DocAddress, f32>;

struct Random(u64);

impl Random {
    fn below(&mut self, end: u64) -> u64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % end
    }

    /// Some are in half of all documents, some in one, some in none.
    fn word(&mut self) -> String {
        let end = 1 << self.below(15);
        format!("w{}", self.below(end))
    }

    fn pattern(&mut self, depth: u32) -> Pattern {
        match if depth == 0 { self.below(8) } else { 6 + self.below(10) } {
            0 => Pattern::Everything,
            1 => term(FIELD, "every"),
            2 => phrase(FIELD, &[(0, "w0".to_owned()), (1, self.word())]),
            3 => Pattern::Prefix(FIELD, self.word()),
            4 => frequency(FIELD, &self.word(), self.below(3) as f32 / 2.0),
            5..8 => term(FIELD, &self.word()),
            8 => Pattern::All(self.patterns(0, depth)),
            9 => Pattern::Any(self.patterns(0, depth)),
            10 => Pattern::Best(self.patterns(0, depth)),
            11 => {
                // Eighths are added without rounding.
                let words = self.patterns(1, depth).into_iter().map(|word| ((1 + self.below(2)) as f32 / 8.0, word));
                Pattern::Covering(words.collect(), self.below(5) as f32 / 8.0)
            }
            12 => self.pattern(depth - 1).raised_by(self.patterns(0, depth)),
            13 => self.pattern(depth - 1).without(self.patterns(0, depth)),
            14 => self.pattern(depth - 1).boosted(0.7),
            _ => self.pattern(depth - 1).scoring(self.below(3) as f32),
        }
    }

    fn patterns(&mut self, count_min: u64, depth: u32) -> Vec<Pattern> {
        (0..count_min + self.below(4)).map(|_| self.pattern(depth - 1)).collect()
    }
}

fn searcher() -> tantivy::Result<Searcher> {
    let mut schema = Schema::builder();
    schema.add_text_field("text", TEXT);
    let index = Index::create_in_ram(schema.build());
    let mut writer: IndexWriter = index.writer_with_num_threads(1, 30_000_000)?;
    writer.set_merge_policy(Box::new(NoMergePolicy));
    let mut random = Random(0);
    for documents in SEGMENT_DOCUMENTS {
        for _ in 0..documents {
            let words: Vec<String> = (0..random.below(9)).map(|_| random.word()).collect();
            writer.add_document(doc!(FIELD => format!("every {}", words.join(" "))))?;
        }
        writer.delete_term(Term::from_field_text(FIELD, "w9"));
        writer.commit()?;
    }
    Ok(index.reader()?.searcher())
}

fn by_address(hits: tantivy::Result<Vec<(f32, DocAddress)>>) -> Found {
    hits.expect("searches").into_iter().map(|(score, address)| (address, score)).collect()
}

fn frequencies(searcher: &Searcher, term: &Term, share: f32) -> tantivy::Result<Found> {
    let average = searcher.total_num_tokens(FIELD)? as f32 / searcher.total_num_docs()? as f32;
    let mut found = Found::new();
    for (ordinal, segment) in searcher.segment_readers().iter().enumerate() {
        let lengths = segment.get_fieldnorms_reader(FIELD)?;
        let postings = segment.inverted_index(FIELD)?.read_postings(term, IndexRecordOption::WithFreqs)?;
        let Some(mut postings) = postings else { continue };
        while postings.doc() != TERMINATED {
            let length = 1.0 - share + share * lengths.fieldnorm(postings.doc()) as f32 / average;
            if !segment.is_deleted(postings.doc()) {
                found.insert(DocAddress::new(ordinal as u32, postings.doc()), postings.term_freq() as f32 / length);
            }
            postings.advance();
        }
    }
    Ok(found)
}

/// tantivy runs the leaves. The rest is what [`Pattern`] says, document by document.
fn expected(searcher: &Searcher, pattern: &Pattern) -> Found {
    let top = TopDocs::with_limit(searcher.num_docs() as usize).order_by_score();
    let run = |query: &dyn Query| by_address(searcher.search(query, &top));
    let changed = |found: Found, change: &dyn Fn(&DocAddress, f32) -> Option<f32>| -> Found {
        found.into_iter().filter_map(|(address, score)| Some((address, change(&address, score)?))).collect()
    };
    let combined = |patterns: &[Pattern], matches_min: usize, combine: fn(f32, f32) -> f32| -> Found {
        let mut all: BTreeMap<DocAddress, (usize, f32)> = BTreeMap::new();
        for (address, score) in patterns.iter().flat_map(|pattern| expected(searcher, pattern)) {
            let known = all.entry(address).or_default();
            *known = (known.0 + 1, combine(known.1, score));
        }
        all.into_iter().filter(|(_, known)| known.0 >= matches_min).map(|(address, known)| (address, known.1)).collect()
    };
    match pattern {
        Pattern::Everything => changed(run(&AllQuery), &|_, _| Some(0.0)),
        Pattern::Term(term) => run(&TermQuery::new(term.clone(), IndexRecordOption::WithFreqs)),
        Pattern::Frequency(term, share) => frequencies(searcher, term, *share).expect("reads"),
        Pattern::Phrase(terms) => run(&PhraseQuery::new_with_offset(terms.clone())),
        Pattern::Prefix(field, text) => run(&RegexQuery::from_pattern(&format!("{text}.*"), *field).expect("valid")),
        Pattern::All(all) => combined(all, all.len(), |sum, score| sum + score),
        Pattern::Any(any) => combined(any, 1, |sum, score| sum + score),
        Pattern::Best(any) => combined(any, 1, f32::max),
        Pattern::Covering(words, weight_min) => {
            let mut all: BTreeMap<DocAddress, (f32, f32)> = BTreeMap::new();
            for (weight, word) in words {
                for (address, score) in expected(searcher, word) {
                    let (covered, sum) = all.entry(address).or_default();
                    *covered += weight;
                    *sum += weight * score / (score + 1.0);
                }
            }
            all.retain(|_, (covered, _)| *covered >= *weight_min);
            all.into_iter().map(|(address, (covered, sum))| (address, sum * covered.sqrt())).collect()
        }
        Pattern::Raised(base, extra) => {
            let extra = expected(searcher, extra);
            changed(expected(searcher, base), &|address, score| Some(score + extra.get(address).unwrap_or(&0.0)))
        }
        Pattern::Without(base, excluded) => {
            let excluded = expected(searcher, excluded);
            changed(expected(searcher, base), &|address, score| (!excluded.contains_key(address)).then_some(score))
        }
        Pattern::Boosted(inner, boost) => changed(expected(searcher, inner), &|_, score| Some(score * boost)),
        Pattern::Constant(inner, score) => changed(expected(searcher, inner), &|_, _| Some(*score)),
    }
}

#[test]
fn random_patterns_match_and_score_as_they_are_defined() {
    let searcher = searcher().expect("indexes");
    let top = TopDocs::with_limit(searcher.num_docs() as usize).order_by_score();
    let mut with_hits = 0;
    for seed in 1..=400 {
        let pattern = Random(seed).pattern(1 + seed as u32 % 3);
        let expected = expected(&searcher, &pattern);
        let found = by_address(collect(&Visible::all(searcher.clone()), &pattern, &top));
        assert!(found.keys().eq(expected.keys()), "seed {seed}: other documents for {pattern:?}");
        for (found, expected) in found.values().zip(expected.values()) {
            assert!((found - expected).abs() <= expected * 1e-5, "seed {seed}: {found} is not {expected}");
        }
        assert_eq!(
            collect(&Visible::all(searcher.clone()), &pattern, &Count).expect("counts"),
            expected.len(),
            "seed {seed}"
        );
        with_hits += usize::from(!found.is_empty());
    }
    assert!(with_hits > 200, "only {with_hits} patterns found anything");
}
