import { HttpError } from '../../../gateway/gateway-error.js'
import type { PackageAnswer } from '../../../interface/registry.js'

/** Returns what clients send back to say which state of a package they have read. */
export function revisionOf({ changedIndex }: Pick<PackageAnswer, 'changedIndex'>): string {
  return String(changedIndex)
}

/** @throws PACKAGE_CHANGED if the client has read an older state of the package */
export function checkRevision(found: Pick<PackageAnswer, 'changedIndex'>, rev: string | undefined): void {
  if (rev === revisionOf(found)) return
  throw new HttpError(409, {
    reason: 'PACKAGE_CHANGED',
    message: `the package changed meanwhile: it has revision ${revisionOf(found)}, not ${rev}`,
    help: 'repeat the command',
  })
}
