/** What a search knows of English. The lists are those of native/core/src/english.rs. */

/** They do not narrow a sentence. Among one or two words they do, as in `can bus`. */
export const SENTENCE_STOP_WORDS: readonly string[] = (
  'about also am any anything best can could did do does from good has have how i its just like looking me ' +
  'my need needs our please should so some something than them use using via want wants way we what when ' +
  'where which who why would you your'
).split(' ')

/** They fit nearly any package that somebody looks for. */
export const GENERIC_WORDS: readonly string[] = (
  'app application crate easy find gem get libraries library make module package program programs project ' +
  'see simple small software tool tools utility'
).split(' ')

/** The words of a group find each other. */
export const SYNONYMS: readonly (readonly string[])[] = (
  'javascript js node nodejs, typescript ts, go golang, python py, c++ cpp, kubernetes k8s, postgresql ' +
  'postgres, database db, regex regexp, email mail, yaml yml, asynchronous async, configuration config, ' +
  'authentication auth, directory folder, image picture photo, video movie, application app, tool utility ' +
  'program, cli commandline terminal console'
)
  .split(', ')
  .map((group) => group.split(' '))

/** `word` is in lower case, and may be a plural. */
export function synonymsOf(word: string): readonly string[] {
  const isWord = (each: string) => each === word || (each.length > 3 && `${each}s` === word)
  return SYNONYMS.find((group) => group.some(isWord))?.filter((each) => !isWord(each)) ?? []
}
