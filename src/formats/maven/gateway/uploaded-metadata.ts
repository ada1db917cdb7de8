// The registry writes all metadata itself, because a client's copy lacks what others have deployed meanwhile. But tools upload theirs last,
// so it says which deploy has ended.
import type { FolderMetadata, SnapshotMetadata } from '../model/maven-path.js'
import { formatBuild, isMavenVersion } from '../model/maven-versions.js'

/** Tools write the version of a deploy before their lists. */
const HEAD_BYTES_MAX = 4 * 1024

/** Reads an upload of `maven-metadata.xml` to its end. @returns the release or the build that it names as the newest */
export async function deployedVersionIn(
  path: SnapshotMetadata | FolderMetadata,
  chunks: AsyncIterable<Uint8Array>,
): Promise<string | undefined> {
  let head = ''
  for await (const chunk of chunks)
    head += Buffer.from(chunk.subarray(0, HEAD_BYTES_MAX - head.length)).toString('latin1')
  const version = path.kind === 'snapshot' ? buildIn(head, path.folder) : textIn(head, 'release')
  return version !== undefined && isMavenVersion(version) ? version : undefined
}

function buildIn(head: string, snapshot: string): string | undefined {
  const timestamp = textIn(head, 'timestamp')
  const number = Number(textIn(head, 'buildNumber'))
  return timestamp && formatBuild({ snapshot, timestamp, number })
}

function textIn(head: string, element: string): string | undefined {
  return new RegExp(`<${element}>([^<]*)<`).exec(head)?.[1]?.trim()
}
