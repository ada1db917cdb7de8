import { FILE_READERS } from '../../../archive/file-formats.js'
import { readRange } from '../../../archive/zip-file.js'
import { undefinedOn } from '../../../model/error.js'
import { defineReaders, type StoredFile } from '../../../runtime/content/content-reader.js'
import type { UpstreamAdapter } from '../../../upstream/upstream-adapter.js'
import { readIvyDescriptor } from '../archive/ivy-descriptor.js'
import { dependenciesOf } from '../archive/maven-file.js'
import { inheritedLicense, readPom } from '../archive/pom.js'
import { toCachedName } from '../model/changing-file.js'
import { MAVEN, manifestOf } from '../model/maven-format.js'
import { isDescriptor } from '../model/maven-path.js'
import { baseVersionOf } from '../model/maven-versions.js'

/** Gradle writes it near the start of a POM that has a module file beside it. */
const MODULE_MARKER = 'do_not_remove: published-with-gradle-metadata'
const MARKER_BYTES_MAX = 8 * 1024

const unreadable = undefinedOn('ARCHIVE_INVALID', 'LIMIT_EXCEEDED')

/** What pages show of a POM. */
export interface PomSummary {
  readonly license?: string | undefined
  readonly description?: string | undefined
  readonly homepage?: string | undefined
  readonly requires?: readonly (readonly (string | undefined)[])[]
}

export const MANIFEST_READERS = defineReaders({ inspectCachedPom, inspectCachedIvyFile })

/** Only a POM says anything about licenses and dependencies. */
async function inspectCachedPom(name: string, file: StoredFile): Promise<PomSummary> {
  const pom = await readPom(name, file).catch(unreadable)
  if (pom === undefined) return {}
  const { license, description, homepage } = pom
  const requires = dependenciesOf(pom)
    .filter(({ kind }) => kind !== 'dev')
    .map((each) => [MAVEN.nativeName(each), each.originalRequirement])
  return { license, description, homepage, requires }
}

async function inspectCachedIvyFile(name: string, file: StoredFile): Promise<PomSummary> {
  return (await readIvyDescriptor(name, file).catch(unreadable)) ?? {}
}

export function isIvyDescriptor(file: string): boolean {
  return file.endsWith('.ivys~ivy.xml')
}

export async function announcesModule(pom: StoredFile): Promise<boolean> {
  const head = await readRange(pom, 0, Math.min(pom.sizeBytes, MARKER_BYTES_MAX))
  return head.includes(MODULE_MARKER)
}

/** Finds the license of a file in its POM, in the parents of that, or in its `ivy.xml`. */
export const licenseInPoms: NonNullable<UpstreamAdapter['licenseOf']> = async (file, read, fetch) => {
  // Many parents and BOMs state no license, and no build could do without them.
  if (isDescriptor(file.version)) return undefined
  const manifest = manifestOf(file.name, file.version)
  if (isIvyDescriptor(manifest)) {
    const descriptor = await fetch({ name: file.name, version: manifest })
    const about = descriptor && (await read(MANIFEST_READERS.inspectCachedIvyFile, manifest, descriptor))
    return { license: about?.license }
  }
  const fetchPom = async (name: string, path: string) => {
    const pom = await fetch({ name, version: path })
    return pom && read(FILE_READERS.readPom, path, pom).catch(unreadable)
  }
  const own = await fetchPom(file.name, manifest)
  if (own === undefined) return {}
  const license = await inheritedLicense(own, ({ groupId, artifactId, version }) =>
    fetchPom(
      `${groupId}:${artifactId}`,
      toCachedName(`${baseVersionOf(version)}/${artifactId}-${version}.pom`),
    ),
  )
  return { license }
}
