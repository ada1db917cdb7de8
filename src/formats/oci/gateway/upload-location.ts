import { hash, randomBytes } from 'node:crypto'
import { type UploadState, uploadUnknown } from '../../../model/blob-upload.js'
import { type RepositoryRef, repositoryName } from '../../../model/image-name.js'
import { pathIn } from './oci-url.js'

/** `ID`, or `ID.SIZE.PLACE` once there are bytes. The id is random, and ends with a checksum. */
const SEGMENT = /^(([0-9a-f]{32})([0-9a-f]{8}))(?:\.(\d{1,15})\.([a-z0-9.-]{1,64}))?$/

/** Nobody stores a new upload, so one that is abandoned costs nothing. */
export function newUpload(keyId: string, ref: RepositoryRef): UploadState {
  const random = randomBytes(16).toString('hex')
  return { id: random + checksum(random, keyId, ref), place: '', sizeBytes: 0 }
}

/** Reads the last part of a `Location`. @throws BLOB_NOT_FOUND if it was not made for this key and repository */
export function uploadAt(segment: string, keyId: string, ref: RepositoryRef): UploadState {
  const [, id, random = '', sum, size = '0', place = ''] = SEGMENT.exec(segment) ?? []
  if (id === undefined || sum !== checksum(random, keyId, ref)) throw uploadUnknown(segment)
  return { id, place, sizeBytes: Number(size) }
}

/** Returns the headers that tell a client where to go on. */
export function progressHeaders(
  ref: RepositoryRef,
  { id, place, sizeBytes }: UploadState,
): Record<string, string> {
  return {
    location: pathIn(ref, `blobs/uploads/${place === '' ? id : `${id}.${sizeBytes}.${place}`}`),
    // Clients expect `0-0` also for no bytes.
    range: `0-${Math.max(0, sizeBytes - 1)}`,
    'docker-upload-uuid': id,
  }
}

/** It tells a mistake from an upload without bytes. It is no secret: the nodes keep the uploads of keys apart. */
function checksum(random: string, keyId: string, ref: RepositoryRef): string {
  return hash('sha256', `${random} ${keyId} ${repositoryName(ref)}`, 'hex').slice(0, 8)
}
