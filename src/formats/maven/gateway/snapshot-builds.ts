// A deploy is several uploads. Tools get a build once it is whole, or once its deploy has ended with fewer files.
import { KINDS } from '../archive/maven-file.js'
import { type FileKind, isDescriptor, kindOfFile, signedFileOf } from '../model/maven-path.js'

/** The extension of the file that the registry adds to a build whose deploy has ended without its POM or its main file. */
const COMPLETE = 'complete'

/** One deploy of a snapshot. */
export interface SnapshotBuild {
  readonly artifactId: string
  /** Such as `1.0-20260131.120000-3`. */
  readonly version: string
  /** The kind of its version, by the packaging of its POM. */
  readonly kind: string
  readonly fileNames: readonly string[]
}

/** Returns the name of the file that marks a build as complete. */
export function completionFileOf({ artifactId, version }: SnapshotBuild): string {
  return `${artifactId}-${version}.${COMPLETE}`
}

export function isMarkedComplete(build: SnapshotBuild): boolean {
  return build.fileNames.includes(completionFileOf(build))
}

/** Whether a build has its POM and the main file that the POM announces, or will get no more. */
export function isFinished(build: SnapshotBuild): boolean {
  const main = kindsIn(build).flatMap(({ classifier, extension }) =>
    classifier === '' ? `.${extension}` : [],
  )
  const hasContent = build.kind === KINDS.pom || !main.every(isDescriptor)
  return (hasContent && main.includes('.pom')) || isMarkedComplete(build)
}

/** Lists the files that were deployed. */
export function kindsIn({ artifactId, version, fileNames }: SnapshotBuild): FileKind[] {
  const kinds = fileNames.flatMap((name) => kindOfFile(artifactId, version, name) ?? [])
  return kinds.filter(({ extension }) => extension !== COMPLETE)
}

/** Whether the file of an earlier build can stand in for one that a build lacks. A module file and a signature state the hashes of others. */
export function mayStandIn(name: string): boolean {
  return !name.endsWith('.module') && signedFileOf(name) === undefined
}

/** Puts the files of the next build in place of earlier ones with their names. The signature of a replaced file goes with it. */
export function replaceFiles<T>(newest: Map<string, T>, next: ReadonlyMap<string, T>): void {
  for (const name of newest.keys()) {
    const signed = signedFileOf(name)
    if (signed !== undefined && next.has(signed)) newest.delete(name)
  }
  for (const [name, file] of next) newest.set(name, file)
}
