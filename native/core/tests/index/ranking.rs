//! In which order packages are found.

use ggen_search_core::{Query, SearchIndex};
use tempfile::TempDir;

use crate::finding::holding;
use crate::{apply, ask, close, commit, document, keys, open, options, search};

/// Two packages that differ in name, number and what `fields` replaces in the second one.
fn pair(fields: (&str, &str)) -> (TempDir, SearchIndex) {
    let folder = TempDir::new().expect("a folder");
    let (index, _) = open(options(folder.path()));
    let first = document("web-a", "same words");
    let second = document("web-b", "same words").replace("\"packageNumber\":1", "\"packageNumber\":2");
    let second = second.replace(fields.0, fields.1);
    let changes = [first, second].map(|document| format!(r#"{{"type":"upsert","document":{document}}}"#));
    apply(&index, &format!("[{}]", changes.join(",")), 1);
    commit(&index);
    (folder, index)
}

#[test]
fn popularity_quality_and_recency_decide_between_equally_relevant_packages() {
    let year = "31536000000";
    for (from, to) in
        [("\"quality\":0.5", "\"quality\":0.9"), ("\"publishedAtMs\":1", &format!("\"publishedAtMs\":{year}"))]
    {
        let (_folder, index) = pair((from, to));
        assert_eq!(keys(&index, "words"), ["web-b", "web-a"], "{to}");
    }
    let (folder, index) = pair(("", ""));
    assert_eq!(keys(&index, "words"), ["web-a", "web-b"]);
    let before = index.stats().position;
    let after = ask(|reply| index.set_popularity(vec![(2, 1_000), (1, 10)], reply)).expect("is set");
    assert!(after.generation > before.generation, "the order is another one");
    assert_eq!(after.applied_index, before.applied_index);
    assert_eq!(keys(&index, "words"), ["web-b", "web-a"]);
    assert_eq!(keys(&index, ""), ["web-a", "web-b"], "without a text, by name");
    assert_eq!(keys(&index, "web-a")[0], "web-a", "an exact name is first");
    close(&index);
    let (index, _) = open(options(folder.path()));
    assert_eq!(keys(&index, "words"), ["web-a", "web-b"], "until it is set again");
}

#[test]
fn the_parts_of_a_score_are_told_to_those_who_ask() {
    let (_folder, index) = pair(("", ""));
    ask(|reply| index.set_popularity(vec![(2, 5)], reply)).expect("is set");
    let explained = Query { text: "words".to_owned(), limit: 10, explain: true, ..Query::default() };
    let hits = ask(|reply| index.search(explained, reply)).expect("searches").hits;
    let parts = hits[0].parts.expect("parts");
    let near = |left: f32, right: f32| (left - right).abs() < 0.001;
    let fit = parts.relevance / 0.5;
    assert!(0.0 < fit && fit < 1.0, "{parts:?}");
    assert!(
        near(parts.popularity, 0.2 * fit) && near(parts.quality, 0.1 * fit) && near(parts.recency, 0.1 * fit),
        "{parts:?}"
    );
    assert!(near(0.9 * fit, hits[0].score), "{parts:?} of {}", hits[0].score);
    assert_eq!(search(&index, "words").expect("searches").hits[0].parts, None);
}

#[test]
fn plurals_word_order_and_whole_names() {
    let (_folder, index) = holding(&[
        ("image-viewer", ""),
        ("library-of-image-viewer-parts", ""),
        ("text-editors", ""),
        ("about", "a viewer that shows an image"),
    ]);
    for text in ["image viewers", "viewer image", "images viewer", "image viewer"] {
        let found = keys(&index, text);
        assert_eq!((found[0].as_str(), found.len()), ("image-viewer", 3), "{text}");
    }
    assert_eq!(keys(&index, "editor"), ["text-editors"]);
}

#[test]
fn an_unfinished_word_finds_the_names_that_begin_so_first() {
    let (_folder, index) = holding(&[("an-lodash", ""), ("lodash", ""), ("lodash-es", "")]);
    assert_eq!(keys(&index, "loda"), ["lodash", "lodash-es", "an-lodash"]);
}
