//! A text is read as it was typed first, then with other words in the place of doubtful ones, then with fewer of its words.

use crate::error::SearchError;
use crate::pattern::Pattern;
use crate::plan::Plan;
use crate::published::Published;
use crate::reading::Trust;

/// With fewer packages than this found, other words are tried.
const ENOUGH: usize = 10;
/// A sentence finds the packages that have words of this weight.
const SENTENCE_WEIGHT_MIN: f32 = 0.4;

pub struct Widened<T> {
    pub found: T,
    /// The text as it was read; absent where that is as typed, or finds nothing.
    pub read: Option<String>,
    /// Whether no package has every word, and these have some.
    pub relaxed: bool,
}

/// Runs `find` until it finds enough. Searches and counts that share a text and a filter agree in what they find.
pub fn widen<T>(
    published: &Published,
    text: &str,
    total: impl Fn(&T) -> usize,
    mut find: impl FnMut(&Plan, Pattern) -> Result<T, SearchError>,
) -> Result<Widened<T>, SearchError> {
    let mut plan = Plan::new(text, published, Trust::Typed)?;
    let mut found = find(&plan, plan.covering(1.0))?;
    if total(&found) < ENOUGH && !plan.is_blank() && !plan.is_sentence() {
        let doubted = Plan::new(text, published, Trust::Doubted)?;
        if doubted.read != plan.read {
            found = find(&doubted, doubted.covering(1.0))?;
            plan = doubted;
        }
    }
    let with_all_words = total(&found);
    if plan.is_sentence() {
        found = find(&plan, plan.covering(SENTENCE_WEIGHT_MIN).only_with(plan.quoted.clone()))?;
    }
    if total(&found) < ENOUGH && (plan.is_sentence() || plan.has_generic_word()) {
        found = find(&plan, plan.any_word().only_with(plan.quoted.clone()))?;
    }
    if total(&found) == 0 && plan.has_several_words() {
        found = find(&plan, plan.any_word())?;
    }
    let relaxed = with_all_words == 0 && total(&found) > 0;
    let read = plan.read.filter(|_| total(&found) > 0);
    Ok(Widened { found, read, relaxed })
}
