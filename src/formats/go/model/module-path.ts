// The rules of https://go.dev/ref/mod#go-mod-file-ident. Apply uses this file, so its results and texts never change.

const ELEMENT = /^[\w~-](?:[\w.~-]*[\w~-])?$/
const HOST = /^[a-z0-9][a-z0-9-]*\.[a-z0-9.-]+$/
/** Windows has devices of these names, whatever follows a dot. */
const DEVICE = /^(con|prn|aux|nul|com[1-9]|lpt[1-9])(\.|$)/i
/** Windows takes these for the short names of other files. */
const SHORT_NAME = /^[^.]*~\d+(\.|$)/

export const PATH_LENGTH_MAX = 200

/** Whether a text has the characters of a module path. Patterns need no more than that. */
export function hasPathElements(path: string): boolean {
  return path.length <= PATH_LENGTH_MAX && path.split('/').every((element) => ELEMENT.test(element))
}

export function isDeviceName(element: string): boolean {
  return DEVICE.test(element)
}

/** Says why Go cannot download a module of this path; undefined if it can. */
export function modulePathProblem(path: string): string | undefined {
  const elements = path.split('/')
  if (!hasPathElements(path))
    return `it is not made of up to ${PATH_LENGTH_MAX} letters, digits and . _ ~ - between slashes`
  if (!HOST.test(elements[0] ?? '')) return 'it does not begin with a domain name in lower case'
  if (elements.some((each) => isDeviceName(each) || SHORT_NAME.test(each)))
    return 'Windows cannot have a folder of that name'
  if (path.startsWith('gopkg.in/'))
    return majorOfPath(path) === undefined ? 'it does not end like .v1' : undefined
  const hasWrongMajor = /\/v[\d.]+$/.test(path) && majorOfPath(path) === undefined
  return hasWrongMajor ? 'only /v2 and higher can end a path' : undefined
}

/** Returns the major version that a path ends with, such as `v2`. */
export function majorOfPath(path: string): string | undefined {
  const ending = path.startsWith('gopkg.in/') ? /\.(v0|v[1-9]\d*)(?:-unstable)?$/ : /\/(v[2-9]|v[1-9]\d+)$/
  return ending.exec(path)?.[1]
}

/** Returns the paths above one, the longest first. */
export function parentPaths(path: string): string[] {
  const elements = path.split('/')
  return elements.slice(1).map((_, dropped) => elements.slice(0, -1 - dropped).join('/'))
}

/** Writes a capital as `!` and its small letter, as addresses and file names have paths and versions. */
export function escaped(text: string): string {
  return text.replace(/[A-Z]/g, (capital) => `!${capital.toLowerCase()}`)
}

/** The reverse of {@link escaped}; undefined if the text is not written so. */
export function unescaped(text: string): string | undefined {
  if (/[A-Z]|!(?![a-z])/.test(text)) return undefined
  return text.replace(/!([a-z])/g, (_, letter: string) => letter.toUpperCase())
}
