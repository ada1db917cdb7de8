import { parseQueryText } from '../../search/query-text.js'

/**
 * A pasted command that installs packages. Its flags are removed, because they are not search
 * words.
 */
const INSTALLING =
  /^\s*(?:\$\s+)?(?:npm|pnpm|yarn|bun|cargo|(?:uv\s+)?pip3?|uv|poetry|pdm|ggen-market)\s+(?:i|install|add)\s+(?=\S)/
const PULLING = /^\s*(?:\$\s+)?(?:docker|podman|nerdctl|crane|oras|helm)\s+pull\s+(?=\S)/
const FLAG = /(?<=^|\s)(?:--(?:version|platform)\s+|-)\S+/g

/** `[oci://|docker://|oci:][HOST/]NAME[:TAG][@DIGEST]`. As for docker, a host has a dot or is `localhost`. */
const IMAGE_REFERENCE =
  /^(?<scheme>oci:\/\/|docker:\/\/|oci:)?(?<host>(?:localhost|[\w-]+(?:\.[\w-]+)+)(?<port>:\d+)?\/)?(?<name>[a-z][a-z\d._/-]*)(?::(?<tag>\w[\w.-]*))?(?<digest>@sha256:[a-f\d]+)?$/
const USUAL_TAG = /^(?:v?\d|latest$)/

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
 * install web-kit`, an image reference, or the URL of a package page. The search index has no versions, commands or
 * URLs, so they would match nothing. Other text stays unchanged.
 */
export function searchedText(typed: string): string {
  const command = [INSTALLING, PULLING].find((each) => each.test(typed))
  const text = command === undefined ? typed : typed.replace(command, '').replace(FLAG, '')
  return text.replace(/[^\s"“”„]+/g, (word) => {
    const name = nameInUrl(word) ?? nameInImageReference(word, command === PULLING)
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

/** Returns the repository in an image reference. Undefined if the word may be something else, as `socket.io/client` and `node:fs` are. */
function nameInImageReference(word: string, isPulled: boolean): string | undefined {
  const { scheme, host, port, name, tag, digest } = IMAGE_REFERENCE.exec(word)?.groups ?? {}
  if (name === undefined || name.includes('node_modules/')) return undefined
  // This prefix narrows the search to images, and the name after it has no host.
  if (scheme === 'oci:') return `${scheme}${host ?? ''}${name}`
  if (isPulled || scheme || port || digest) return name
  if (host !== undefined) return tag !== undefined || name.includes('/') ? name : undefined
  if (tag === undefined || parseQueryText(word).qualifiers !== '') return undefined
  return name.includes('/') || USUAL_TAG.test(tag) ? name : undefined
}
