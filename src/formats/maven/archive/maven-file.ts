import type { InspectedFile, StoredFile } from '../../../archive/stored-file.js'
import { MarketplaceError, unlessRefused } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import type { Dependency, DependencyKind, PackageMetadata } from '../../../model/metadata.js'
import { UNRESOLVABLE } from '../../../model/metadata-rules.js'
import { type PackageId, parsePackageRef } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import { MAVEN, splitName } from '../model/maven-format.js'
import { CHECKSUMS } from '../model/maven-path.js'
import { baseVersionOf, SNAPSHOT } from '../model/maven-versions.js'
import { type Pom, type PomDependency, readPom } from './pom.js'

/** The kinds of versions, by the packaging of their POM. All others are libraries. */
export const KINDS = { pom: 'pom', 'maven-plugin': 'plugin', 'maven-archetype': 'archetype' } as const

/** Of the names and requirements of one version. Those beyond it are not shown. */
const DEPENDENCIES_MAX = 400

/** A plugin of sbt may have the versions of Scala and sbt only in the name of its folder: `kit_2.12_1.0`. */
const SBT_VERSIONS = /_\d[^_]*_\d[^_]*$/

export interface InspectedMavenFile extends InspectedFile {
  /** Undefined for every other file. */
  readonly pom: Pom | undefined
}

/** Checks a file of a version. Only a POM says anything. @throws ARCHIVE_INVALID, MANIFEST_MISMATCH, LIMIT_EXCEEDED */
export async function inspectMavenFile(
  name: string,
  file: StoredFile,
  id: PackageId,
): Promise<InspectedMavenFile> {
  checkFileName(name, id)
  const bare = {
    id,
    kind: 'library',
    authors: [],
    keywords: [],
    categories: [],
    capabilities: [],
    dependencies: [],
  }
  const inspected = { metadata: bare, readme: undefined, identity: name, pom: undefined }
  if (!MAVEN.isManifest?.(name, id.version)) return inspected
  const pom = await readPom(name, file)
  checkCoordinates(name, pom, id)
  const inheritsLicense = pom.license === undefined && pom.parent !== undefined
  return { ...inspected, metadata: { ...bare, ...describe(pom, id) }, inheritsLicense, pom }
}

/** The signature of a file leaves out its version, so its name must have that. @throws MANIFEST_MISMATCH */
export function checkFileName(name: string, id: PackageId): void {
  const { artifactId } = splitName(MAVEN.nativeName(id))
  if (id.version.endsWith(SNAPSHOT))
    throw mismatch(`${quoted(name)} names no build of ${id.version}`, 'deploy it with Maven, Gradle or sbt')
  // Tools take it for a snapshot, and name its builds in ways that they cannot read back.
  if (id.version.endsWith('SNAPSHOT'))
    throw mismatch(`the version ${id.version} has no hyphen before SNAPSHOT`, 'write it like 1.0-SNAPSHOT')
  const hasVersion = ['.', '-'].some((next) => name.includes(`-${id.version}${next}`))
  if (hasVersion && !CHECKSUMS.some((each) => name.endsWith(`.${each}`))) return
  throw mismatch(
    `${quoted(name)} is not the name of a file of version ${id.version}`,
    `name it like ${artifactId}-${id.version}.jar or ${artifactId}-${id.version}-sources.jar`,
  )
}

function checkCoordinates(name: string, { written }: Pom, id: PackageId): void {
  const { groupId, artifactId } = splitName(MAVEN.nativeName(id))
  const stem = name.slice(0, -`-${id.version}.pom`.length)
  // Rules and pages go by the first POM of a version. With another name, it could say anything while builds read a second one.
  if (stem !== artifactId && stem !== artifactId.replace(SBT_VERSIONS, ''))
    throw mismatch(
      `${quoted(name)} is not the POM that builds read for ${artifactId}`,
      `name it ${artifactId}-${id.version}.pom, or ${artifactId}-${id.version}-CLASSIFIER.pom`,
    )
  const accepted = {
    groupId: [groupId],
    artifactId: [artifactId, stem],
    version: [baseVersionOf(id.version), id.version],
  }
  for (const key of ['groupId', 'artifactId', 'version'] as const) {
    const value = written[key]
    if (value !== undefined && (value.includes('${') || accepted[key].includes(value))) continue
    throw mismatch(
      `${name} has ${value === undefined ? `no ${key}` : `the ${key} ${quoted(value)}`}, but its path has ${accepted[key][0]}`,
      'deploy it with the coordinates that it states. deploy-file sends the POM from inside a jar: for other coordinates, write a POM that has them, and repeat the command with -DpomFile',
    )
  }
}

function describe(pom: Pom, id: PackageId): Omit<Partial<PackageMetadata>, 'id'> {
  const { description, license, homepage, repository, packaging, developers } = pom
  const isWeb = (url: string | undefined): url is string => /^https?:\/\/[^\s$]+$/.test(url ?? '')
  return {
    ...(Object.hasOwn(KINDS, packaging) && { kind: KINDS[packaging as keyof typeof KINDS] }),
    ...(description && { description }),
    ...(license && { license }),
    ...(isWeb(homepage) && { homepage }),
    ...(isWeb(repository) && { repository }),
    authors: developers.slice(0, LIMITS.authorsMax / 4),
    dependencies: dependenciesOf(pom).filter(({ name }) => name !== id.name),
  }
}

/** Lists each artifact once. The parent is needed to read the POM, so it counts too. */
export function dependenciesOf({ parent, dependencies }: Pom): Dependency[] {
  const found = new Map<string, Dependency>()
  const ofParent = parent === undefined ? [] : [{ ...parent, scope: 'parent', isOptional: false }]
  for (const each of [...ofParent, ...dependencies].slice(0, DEPENDENCIES_MAX)) {
    // A name with a property of a parent is not known.
    const ref = unlessRefused(() =>
      parsePackageRef(MAVEN.qualifiedName(`${each.groupId}:${each.artifactId}`)),
    )
    if (ref === undefined || ref.namespace !== undefined || found.has(ref.name)) continue
    const originalRequirement = each.version ?? '*'
    found.set(ref.name, {
      name: ref.name,
      requirement: UNRESOLVABLE,
      originalRequirement,
      kind: kindOf(each),
    })
  }
  return [...found.values()]
}

function kindOf({ scope, isOptional }: PomDependency): DependencyKind {
  if (scope === 'test') return 'dev'
  if (scope === 'parent') return 'build'
  if (scope === 'provided' || scope === 'system') return 'peer'
  return isOptional ? 'optional' : 'normal'
}

function mismatch(message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'MANIFEST_MISMATCH', field: 'file', message, help })
}
