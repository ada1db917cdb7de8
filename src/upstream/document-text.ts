import { gzipSync } from 'node:zlib'
import { isWithinDepth } from '../archive/plain-value.js'
import { unpackedText } from '../runtime/content/expansion.js'

const TEXT_BYTES_MAX = 512 * 1024 * 1024
const NESTING_LEVELS_MAX = 1_000

/** An answer of an upstream, before anything has read it. */
export interface ReceivedDocument {
  /** Compressed as `encoding` says. */
  readonly body: Uint8Array
  readonly encoding: string
  /** Its `Content-Type`. */
  readonly type: string
  /** After redirects. */
  readonly url: string
}

/**
 * Unpacks a document of an upstream. It is cached and read again for each download, so a small answer must not become a large document.
 * @throws Error that names the limit
 */
export function documentText({ body, encoding }: Pick<ReceivedDocument, 'body' | 'encoding'>): string {
  return unpackedText(body, encoding, Math.min(TEXT_BYTES_MAX, 16 * 1024 * 1024 + 500 * body.length))
}

/** Returns a text as a document. That is a copy: zlib returns a part of a larger buffer. */
export function textDocument(text: string): Uint8Array {
  // A client waits for this, and gets another document.
  return new Uint8Array(gzipSync(text, { level: 3 }))
}

export function jsonDocument(content: unknown): Uint8Array {
  return textDocument(JSON.stringify(content))
}

/** Checks JSON that is kept whole. Deeper values would overflow the stack when they are written again. @throws Error that names the limit */
export function checkNesting(parsed: unknown): void {
  if (!isWithinDepth(parsed, NESTING_LEVELS_MAX))
    throw new Error(`it is nested more than ${NESTING_LEVELS_MAX} levels deep`)
}
