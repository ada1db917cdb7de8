import type { InspectedFile, StoredFile } from '../stored-file.js'

/** Reads and checks a wheel or a source archive. @throws ARCHIVE_INVALID, MANIFEST_MISMATCH, LIMIT_EXCEEDED */
export async function inspectDistribution(name: string, _file: StoredFile): Promise<InspectedFile> {
  throw new Error(`cannot read ${name} yet`)
}
