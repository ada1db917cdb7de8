import type { FileHead } from '../../../model/release-file.js'

export function packingOf(fileName: string): 'zip' | 'sdist' {
  return fileName.endsWith('.tar.gz') ? 'sdist' : 'zip'
}

/** The tags of a wheel, the platform first. A source archive has none. */
function tagsOf({ name }: FileHead): string[] {
  return name.endsWith('.whl') ? name.split('-').slice(-3).reverse() : []
}

/** Returns the file to show if the reader has chosen none: what most people install. */
export function usualFile<File extends FileHead>(files: readonly File[]): File | undefined {
  return (
    files.find(({ name }) => name.endsWith('-any.whl')) ??
    files.find((each) => tagsOf(each).length === 0) ??
    files[0]
  )
}

/** Returns the file of another version that is of the same kind, with the most similar tags. */
export function counterpartOf<File extends FileHead>(file: File, others: readonly File[]): File | undefined {
  const tags = tagsOf(file)
  let best: { file: File; points: number } | undefined
  for (const other of others) {
    const its = tagsOf(other)
    const points = its.reduce((sum, tag, at) => 2 * sum + Number(tag === tags[at]), 0)
    if (other === file) return file
    if (its.length === tags.length && points > (best?.points ?? -1)) best = { file: other, points }
  }
  return best?.file
}
