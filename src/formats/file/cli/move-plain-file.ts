import { type ListedFile, strongestOf } from '../../../cli/moving/manager/manager.js'
import { type Destination, withFetchedFile } from '../../../cli/moving/move-version.js'
import type { SourceServer } from '../../../cli/moving/source-server.js'
import { undefinedOn } from '../../../model/error.js'
import type { PackageId, PackageRef } from '../../../model/package-id.js'
import { CONTENT_IDENTITY, contentMetadata, nextContent } from '../../../model/path-contents.js'
import { type PathUpload, uploadToPath } from '../client/path-upload.js'

/**
 * Gives a path the content and the time that it has in the source. A path that was replaced or deleted here since then stays.
 * @returns whether it has uploaded something
 * @throws SourceTrouble; every error of a publish
 */
export async function movePlainFile(
  { client, signer }: Destination,
  server: SourceServer,
  ref: PackageRef,
  { hashes, sizeBytes, modifiedAtMs }: ListedFile,
  archiveUrl: string,
): Promise<boolean> {
  const newest = (await client.getPackage(ref).catch(undefinedOn('PACKAGE_NOT_FOUND')))?.versions.at(-1)
  const here = newest && {
    id: newest.version.metadata.id,
    file: newest.files?.[0],
    isDeleted: newest.version.yanked,
  }
  const hereAtMs = newest?.version.publishedAtMs
  const isAsListed =
    hashes.sha256 === undefined ? here?.file?.sizeBytes === sizeBytes : here?.file?.sha256 === hashes.sha256
  if (here?.isDeleted || (here !== undefined && isAsListed && hereAtMs === modifiedAtMs)) return false

  const recordTime = async ({ version }: PackageId) => {
    if (modifiedAtMs === undefined) return
    const times = [{ version, firstPublishedAtMs: modifiedAtMs }]
    // The clock of the other registry may be ahead, and a content cannot be younger than its record here.
    await client
      .changePackage({ action: 'recordOrigin', ref, times }, signer)
      .catch(undefinedOn('INVALID_ARGUMENT'))
  }
  if (here !== undefined && isAsListed && hashes.sha256 !== undefined) {
    await recordTime(here.id)
    return false
  }
  const file = { name: ref.name, archiveUrl, hash: strongestOf(hashes), sizeBytes }
  const inspect = async () => ({
    metadata: contentMetadata({ ...ref, version: nextContent(undefined) }),
    identity: CONTENT_IDENTITY,
    readme: undefined,
  })
  return withFetchedFile(server, file, inspect, async ({ content }) => {
    const { sha256 } = content
    const isNewerHere = hereAtMs !== undefined && hereAtMs > (modifiedAtMs ?? 0)
    if (isNewerHere && here?.file?.sha256 !== sha256) return false
    const add: PathUpload['add'] = ({ metadata }, { name }) =>
      client.addFile({ metadata, signers: [signer] }, name, content)
    const { id, outcome } = await uploadToPath(client, { ref, sha256, signer, add }, here)
    await recordTime(id)
    return outcome !== 'unchanged'
  })
}
