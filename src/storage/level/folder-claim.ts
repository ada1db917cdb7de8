import { closeSync, constants, fstatSync, openSync, readdirSync } from 'node:fs'
import { quietly } from '../../model/quietly.js'

/**
 * Highest descriptor that is tried if the system cannot list them. It suffices because the system assigns the lowest free
 * number.
 */
const DESCRIPTORS_MAX = 4_096

/**
 * Claims a folder for one user within this process. The claim is an open descriptor of the folder, and each claimant looks
 * for another such descriptor. So the claim works across threads, copies of this library, links and different paths, and
 * leaves nothing on the disk. If two threads claim a folder at the same moment, both may fail.
 * @returns a function that releases the claim, or undefined if the folder is claimed already. Further calls of the function do
 *   nothing
 * @throws the system's error: ENOENT, EACCES, …
 */
export function claimFolder(path: string): (() => void) | undefined {
  const descriptor = openSync(path, constants.O_RDONLY | constants.O_DIRECTORY)
  const own = fstatSync(descriptor, { bigint: true })
  const isClaimed = openDescriptors().some((other) => {
    if (other === descriptor) return false
    // It fails if the descriptor is not open.
    const found = quietly(() => fstatSync(other, { bigint: true }))
    return found?.ino === own.ino && found.dev === own.dev
  })
  let isOpen = true
  const release = () => {
    // The system may have given the number to another file since the first release.
    if (isOpen) closeSync(descriptor)
    isOpen = false
  }
  if (!isClaimed) return release
  release()
  return undefined
}

/** Returns the open descriptors of this process. */
function openDescriptors(): number[] {
  const listed = quietly(() => readdirSync('/dev/fd').map(Number))
  return listed ?? Array.from({ length: DESCRIPTORS_MAX }, (_, descriptor) => descriptor)
}
