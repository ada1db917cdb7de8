// A version that gets its manifest late is published again, and a file of a pending version can be replaced. The transparency log keeps
// the leaves of the earlier ones, so the state keeps what nodes need to verify those.
import type { PackageVersion } from '../../model/metadata.js'
import {
  type AddedFile,
  decodeAddedFile,
  encodeAddedFile,
  type ReleaseFile,
} from '../../model/release-file.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { decodeVersion, encodeVersion } from './versions.js'

export function keepSupersededVersion(writer: StateWriter, version: PackageVersion): void {
  writer.put(keys.supersededVersion(version.publishedIndex), encodeVersion(version))
}

export function keepSupersededFile(writer: StateWriter, file: ReleaseFile): void {
  writer.put(keys.supersededFile(file.addedIndex), encodeAddedFile(bodyEncoder(), file).view())
}

/** Reads them by the log index at which they were published. Only the audit of the log may use it: it hides no restricted scope. */
export class Superseded {
  constructor(private readonly reader: StateReader) {}

  version(index: number): PackageVersion | undefined {
    return readBody(this.reader, keys.supersededVersion(index), decodeVersion)
  }

  file(index: number): AddedFile | undefined {
    return readBody(this.reader, keys.supersededFile(index), decodeAddedFile)
  }
}
