// A snapshot without numbered builds has files that change, but a cached file never does. So the cache has each content under a name of its
// own, with `~TAG~` in place of `SNAPSHOT`. With an empty tag, the name is an alias for the present content. Names are `FOLDER/FILE`.

const TAGGED = /~[0-9a-f]*~/g

function withFileName(path: string, change: (file: string) => string): string {
  const [folder = '', file = ''] = path.split('/')
  return folder.endsWith('SNAPSHOT') ? `${folder}/${change(file)}` : path
}

/** Returns the name by which the cache knows a file of a repository. @param tag in hex */
export function toCachedName(path: string, tag = ''): string {
  return withFileName(path, (file) => file.replaceAll('SNAPSHOT', `~${tag}~`))
}

export function fromCachedName(name: string): string {
  return withFileName(name, (file) => file.replace(TAGGED, 'SNAPSHOT'))
}

/** Returns undefined for a file that never changes. */
export function aliasOfCachedName(name: string): string | undefined {
  const path = fromCachedName(name)
  return path === name ? undefined : toCachedName(path)
}
