/**
 * A pasted command that installs packages. Its flags are removed, because they are not search
 * words.
 */
const INSTALLING =
  /^\s*(?:\$\s+)?(?:npm|pnpm|yarn|bun|cargo|(?:uv\s+)?pip3?|uv|poetry|pdm|ggen-market)\s+(?:i|install|add)\s+(?=\S)/
const FLAG = /(?<=^|\s)-\S+/g

/**
 * The version after a name in commands, lock files and messages: `@1.0.0`, `@^1.2`, `@npm:1`,
 * `@latest`, `==2.31.0`.
 */
const VERSION =
  /(?<=.)(?:@(?:npm:)?|(?=[=<>~^]))[=<>~^]*v?(?:\d+(?:\.(?:\d+|[x*]))*(?:[-+][\w.+-]+)?|latest|next|\*)[,;:.'`)\]}]*$/

/** The text before a name in lock files, messages and bills of materials. */
const BEFORE_NAME = /^[('`[{]*(?:pkg:[a-z]+\/|(?:.*\/)?node_modules\/)?/

/**
 * The path segment before the name in the URL of a package page: npmjs.com/package/NAME,
 * crates.io/crates/NAME, pypi.org/project/NAME.
 */
const PAGES = ['package', 'packages', 'crates', 'project']

/**
 * Extracts the package name from pasted text: `web-kit@1.2.0` from a lock file or a message, `npm
 * install web-kit`, or the URL of a package page. The search index has no versions, commands or
 * URLs, so they would match nothing. Other text stays unchanged.
 */
export function searchedText(typed: string): string {
  const text = INSTALLING.test(typed) ? typed.replace(INSTALLING, '').replace(FLAG, '') : typed
  return text.replace(/[^\s"“”„]+/g, (word) => {
    const name = nameInUrl(word)
    if (name !== undefined) return name.replace(VERSION, '')
    const bare = word.replace(BEFORE_NAME, '').replace(/^%40/, '@')
    return bare === '' ? word : bare.replace(VERSION, '')
  })
}

/** Returns the package name in a URL. Undefined if the word is not a URL or has no name. */
function nameInUrl(word: string): string | undefined {
  if (!/^(?:git\+)?https?:\/\//.test(word) || !URL.canParse(word)) return undefined
  const parts = new URL(word).pathname
    .replace(/%40/gi, '@')
    .replace(/%2f/gi, '/')
    .split('/')
    .filter((part) => part !== '')
  const page = parts.findIndex((part) => PAGES.includes(part))
  const [first, second] = parts.slice(page + 1)
  if (first?.startsWith('@')) return `${first}/${second ?? ''}`
  // In the URL of a repository, the owner comes before the name. In the URL of a registry, `-`
  // comes after the name.
  const name = page >= 0 || second === '-' ? first : (second ?? first)
  return name?.replace(/\.git$/, '')
}
