// The layout of a Maven repository.
import { quietly } from '../../../model/quietly.js'
import { CATALOG_FILE } from './archetype-catalog.js'
import { fromIvyPath } from './ivy-path.js'
import { isFileName, MAVEN } from './maven-format.js'
import { buildOf, isMavenVersion, SNAPSHOT } from './maven-versions.js'

export const METADATA_FILE = 'maven-metadata.xml'

export const CHECKSUMS = ['sha1', 'md5', 'sha256', 'sha512'] as const
export type ChecksumAlgorithm = (typeof CHECKSUMS)[number]

/** A file in the folder of a version. */
export interface VersionFile {
  readonly kind: 'file'
  /** `GROUP:ARTIFACT` */
  readonly name: string
  /** Such as `1.0` or `1.0-SNAPSHOT`. */
  readonly folder: string
  readonly file: string
}

/** The metadata of a snapshot. */
export interface SnapshotMetadata {
  readonly kind: 'snapshot'
  readonly name: string
  readonly folder: string
}

/** Only its content tells whether it is the metadata of an artifact, of a group, or of both. */
export interface FolderMetadata {
  readonly kind: 'metadata'
  /** Each is undefined if the path cannot be that of one. */
  readonly name: string | undefined
  readonly groupId: string | undefined
}

/** The list of all archetypes. */
export interface Catalog {
  readonly kind: 'catalog'
}

/** What a path stands for. With `checksum`, it stands for that checksum of it. */
export type MavenPath = (VersionFile | SnapshotMetadata | FolderMetadata | Catalog) & {
  readonly checksum: ChecksumAlgorithm | undefined
}

/** @param path decoded, without a slash before it @returns undefined if nothing in a repository can have this path */
export function parseMavenPath(path: string): MavenPath | undefined {
  const { stem, checksum } = splitChecksum(path)
  if (stem === CATALOG_FILE) return { kind: 'catalog', checksum }
  const folders = stem.split('/')
  const file = folders.pop() as string
  const folder = folders.at(-1) ?? ''
  const owner = isMavenVersion(folder) ? nameAt(folders.slice(0, -1)) : undefined
  if (file !== METADATA_FILE)
    return owner !== undefined && isFileName(file)
      ? { kind: 'file', name: owner, folder, file, checksum }
      : undefined
  if (owner !== undefined && folder.endsWith(SNAPSHOT))
    return { kind: 'snapshot', name: owner, folder, checksum }
  const [name, groupId] = [nameAt(folders), groupAt(folders)]
  return (name ?? groupId) === undefined ? undefined : { kind: 'metadata', name, groupId, checksum }
}

/** As {@link parseMavenPath}, for a download. That may also have Ivy's layout. */
export function parseDownloadPath(path: string): MavenPath | undefined {
  const { stem, checksum } = splitChecksum(path)
  const ivy = stem.endsWith(METADATA_FILE) ? undefined : fromIvyPath(stem)
  if (ivy === undefined) return parseMavenPath(path)
  const name = quietly(() => MAVEN.normalize(ivy.name, 'path'))
  const isValid = name === ivy.name && isMavenVersion(ivy.folder) && isFileName(ivy.file)
  return isValid ? { kind: 'file', ...ivy, checksum } : undefined
}

function splitChecksum(path: string): Pick<MavenPath, 'checksum'> & { readonly stem: string } {
  const checksum = CHECKSUMS.find((each) => path.endsWith(`.${each}`))
  return { stem: checksum === undefined ? path : path.slice(0, -checksum.length - 1), checksum }
}

/** Returns `GROUP:ARTIFACT` for the folder of an artifact. */
export function nameAt(folders: readonly string[]): string | undefined {
  const groupId = groupAt(folders.slice(0, -1))
  return groupId && quietly(() => MAVEN.normalize(`${groupId}:${folders.at(-1)}`, 'path'))
}

export function groupAt(folders: readonly string[]): string | undefined {
  return folders.length > 0 && folders.every((each) => /^[\w-]+$/.test(each)) ? folders.join('.') : undefined
}

/** What tells the files of one version apart. */
export interface FileKind {
  /** Such as `sources`. Empty if it has none. */
  readonly classifier: string
  /** Such as `jar`, `tar.gz` or `pom.asc`. */
  readonly extension: string
}

/** Reads `ARTIFACT-VERSION-CLASSIFIER.EXTENSION`. @returns undefined if the name has another form */
export function kindOfFile(artifactId: string, version: string, file: string): FileKind | undefined {
  const stem = `${artifactId}-${version}`
  const [, classifier = '', extension] =
    /^(?:-([^.]+(?:\.\d[^.]*)*))?\.(.+)$/.exec(file.slice(stem.length)) ?? []
  return file.startsWith(stem) && extension !== undefined ? { classifier, extension } : undefined
}

/** Returns the name that a file of a build has in every build: with `SNAPSHOT` in place of time and number. */
export function snapshotNameOf(version: string, file: string): string {
  return file.replace(`-${version}`, `-${buildOf(version)?.snapshot ?? version}`)
}

/** Whether a file only describes others: a POM, a module of Gradle or Ivy, or a signature. */
export function isDescriptor(file: string): boolean {
  return /\.(pom|module)$|~ivy\.xml$/.test(file) || signedFileOf(file) !== undefined
}

/** Returns the file that a signature of OpenPGP or Sigstore is for; undefined for any other name. */
export function signedFileOf(file: string): string | undefined {
  return /^(.+)\.(asc|sigstore(\.json)?)$/.exec(file)?.[1]
}
