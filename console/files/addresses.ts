/** Returns the path of the page of a file or folder, or of its download. @param version the path of the page of its version */
export function fileAddress(version: string, part: 'files' | 'raw', path = ''): string {
  return [version, part, ...(path === '' ? [] : path.split('/').map(encodeURIComponent))].join('/')
}

/** Returns the path of the page with the changes of a version. Without `from`, they are those since the version before it. */
export function changesAddress(version: string, query: Readonly<Record<string, string>> = {}): string {
  return `${version}/changes?${new URLSearchParams(query)}`.replace(/\?$/, '')
}
