//! Which packages a search finds, and what each way to match adds to their scores. [`crate::matcher`] runs it.

use tantivy::Term;
use tantivy::schema::Field;

#[derive(Debug, Clone)]
pub enum Pattern {
    /// Without a score.
    Everything,
    /// Scored by BM25.
    Term(Term),
    /// Scored by how often the field has it. The number, from 0 to 1, is how much a long field lowers that: `b` of BM25.
    Frequency(Term, f32),
    /// Two or more terms of one field, each with its position. Scored by BM25.
    Phrase(Vec<(usize, Term)>),
    /// Any term of the field that begins so. Scores 1.
    Prefix(Field, String),
    /// Scores their sum. An empty list matches nothing.
    All(Vec<Pattern>),
    /// Scores the sum of those that match.
    Any(Vec<Pattern>),
    /// Any of them. Scores as the best one does.
    Best(Vec<Pattern>),
    /// Words with weights that add up to 1. Matches where words of at least this weight match, and at least one. A word with the score
    /// `s` adds its weight times `s / (s + 1)`, as in BM25F. The sum is multiplied by the square root of the weight that is covered.
    Covering(Vec<(f32, Pattern)>, f32),
    /// Matches as the first does. The second adds its score.
    Raised(Box<Pattern>, Box<Pattern>),
    /// The first, unless the second matches.
    Without(Box<Pattern>, Box<Pattern>),
    /// Multiplies the score.
    Boosted(Box<Pattern>, f32),
    /// Replaces the score.
    Constant(Box<Pattern>, f32),
}

impl Pattern {
    pub const NOTHING: Self = Self::Any(Vec::new());

    pub fn raised_by(self, extras: Vec<Self>) -> Self {
        Self::Raised(Box::new(self), Box::new(Self::Any(extras)))
    }

    pub fn without(self, excluded: Vec<Self>) -> Self {
        Self::Without(Box::new(self), Box::new(Self::Any(excluded)))
    }

    /// Also demands all of `required`, without touching scores.
    pub fn only_with(self, required: Vec<Self>) -> Self {
        Self::All(required.into_iter().map(|each| each.scoring(0.0)).chain([self]).collect())
    }

    pub fn boosted(self, boost: f32) -> Self {
        Self::Boosted(Box::new(self), boost)
    }

    pub fn scoring(self, score: f32) -> Self {
        Self::Constant(Box::new(self), score)
    }
}

pub fn term(field: Field, text: &str) -> Pattern {
    Pattern::Term(Term::from_field_text(field, text))
}

pub fn frequency(field: Field, text: &str, length_share: f32) -> Pattern {
    Pattern::Frequency(Term::from_field_text(field, text), length_share)
}

/// Tokens at their positions.
pub fn phrase(field: Field, tokens: &[(usize, String)]) -> Pattern {
    match tokens {
        [] => Pattern::NOTHING,
        [(_, only)] => term(field, only),
        _ => Pattern::Phrase(tokens.iter().map(|(at, text)| (*at, Term::from_field_text(field, text))).collect()),
    }
}
