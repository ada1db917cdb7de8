import { createHash } from 'node:crypto'
import { isStoredFile } from './content-reader.js'

/** Returns about how many bytes the texts and arrays among the arguments of a reader have. A file does not count. */
export function bytesBesideFile(input: readonly unknown[]): number {
  let sizeBytes = 0
  visitValues(input, (value) => {
    sizeBytes += value.length
  })
  return sizeBytes
}

/** Returns a hash of all arguments, since each can be what makes a job expensive. Undefined if the hash of the file is not known. */
export function hashOfInput(input: readonly unknown[]): string | undefined {
  const file = input.find(isStoredFile)
  const fileSha256 = file === undefined ? '' : file.sha256
  if (fileSha256 === undefined) return undefined
  const hash = createHash('sha256').update(fileSha256)
  visitValues(input, (value) => hash.update(` ${value.length} `).update(value))
  return hash.digest('hex')
}

function visitValues(value: unknown, visit: (value: string | Uint8Array) => void): void {
  if (value === undefined || value === null || isStoredFile(value)) return
  if (ArrayBuffer.isView(value)) visit(new Uint8Array(value.buffer, value.byteOffset, value.byteLength))
  else if (typeof value !== 'object') visit(String(value))
  else for (const each of Object.values(value)) visitValues(each, visit)
}
