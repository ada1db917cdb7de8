import type { FormatId } from '../../../src/model/format.js'
import type { ContentReader } from '../../../src/runtime/content/content-reader.js'
import type { Filler, Generators } from './filler.js'

/** One reader with one generator. */
export interface ReaderRow {
  /** The readers of the web UI serve all formats, and never run in place. */
  readonly format: FormatId | 'oci' | 'web UI'
  readonly reader: ContentReader
  readonly title: string
  /** Returns the arguments of the reader. @throws the refusal of an earlier reader, if they are its result */
  inputOf(fill: Filler): Promise<never[]>
  /** Tells a result from a refusal, which some readers return. */
  isAccepted(result: unknown): boolean
}

/** `[never]` makes TypeScript take an array literal for a tuple. */
type Input<Read extends ContentReader['read']> = Parameters<Read> | [never]

/** Returns one row for each generator. */
export function rows<Read extends ContentReader['read'], Content>(
  format: ReaderRow['format'],
  reader: ContentReader<Read>,
  generators: Generators<Content>,
  inputOf: (content: Content) => Input<Read> | Promise<Input<Read>>,
  isAccepted: (result: Awaited<ReturnType<Read>>) => boolean = hasContent,
): ReaderRow[] {
  return Object.entries(generators).map(([name, generate]) => ({
    format,
    reader,
    title: `${format}, ${reader.name}, ${name}`,
    inputOf: async (fill) => inputOf(generate(fill)),
    isAccepted,
  }))
}

function hasContent(result: unknown): boolean {
  if (typeof result !== 'object' || result === null) return Boolean(result)
  if ('length' in result) return result.length !== 0
  return !('problem' in result) && Object.values(result).some((value) => value !== undefined)
}
