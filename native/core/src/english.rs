//! What a search knows of English. The lists are the same in src/search/english-words.ts.

/// They do not narrow a sentence. Among one or two words they do, as in `can bus`.
const SENTENCE_STOP_WORDS: &str = "about also am any anything best can could did do does from good has have how i its just like looking me my \
    need needs our please should so some something than them use using via want wants way we what when where which who why would you your";

/// They fit nearly any package that somebody looks for.
const GENERIC_WORDS: &str = "app application crate easy find gem get libraries library make module package program programs project see \
    simple small software tool tools utility";

/// The words of a group find each other.
const SYNONYMS: &str = "javascript js node nodejs, typescript ts, go golang, python py, c++ cpp, kubernetes k8s, postgresql postgres, \
    database db, regex regexp, email mail, yaml yml, asynchronous async, configuration config, authentication auth, directory folder, \
    image picture photo, video movie, application app, tool utility program, cli commandline terminal console";

/// `word` is in lower case.
pub fn is_sentence_stop_word(word: &str) -> bool {
    SENTENCE_STOP_WORDS.split(' ').any(|each| each == word)
}

/// `word` is in lower case.
pub fn is_generic(word: &str) -> bool {
    GENERIC_WORDS.split(' ').any(|each| each == word)
}

/// `word` is in lower case, and may be a plural.
pub fn synonyms_of(word: &str) -> impl Iterator<Item = &'static str> {
    let is_word = move |each: &&str| *each == word || (each.len() > 3 && word.strip_suffix('s') == Some(each));
    let group = SYNONYMS.split(", ").find(|group| group.split(' ').any(|each| is_word(&each)));
    group.into_iter().flat_map(|group| group.split(' ')).filter(move |each| !is_word(each))
}
