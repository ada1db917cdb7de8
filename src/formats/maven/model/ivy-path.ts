// Older plugins of sbt are in repositories with Ivy's layout. The cache holds their files under the name that they would have in Maven's,
// so rules, reservations and takedowns cover both.

/** The layout, as sbt writes it after the address of a repository. */
export const IVY_PATTERN =
  '[organization]/[module]/(scala_[scalaVersion]/)(sbt_[sbtVersion]/)[revision]/[type]s/[artifact](-[classifier]).[ext]'

const IVY_PATH = /^([^/]+)\/([^/]+)\/(?:scala_([^/_]+)\/sbt_([^/_]+)\/)?([^/]+)\/([a-z]+s)\/([^/]+)$/
/** Follows `ivy-VERSION.` in the name of a cached file, or `sbt-VERSION.` for a plugin. */
const TYPE_AND_FILE = /^([a-z]+s)~(.+)$/
const PLUGIN_NAME = /^(.+)_([^_]+)_([^_]+)$/

/** A file as the cache names it. */
interface CachedIvyFile {
  /** `GROUP:ARTIFACT`, not checked yet. The artifact of a plugin ends with the versions of Scala and sbt. */
  readonly name: string
  readonly folder: string
  readonly file: string
}

/** Returns undefined for a path with another layout. */
export function fromIvyPath(path: string): CachedIvyFile | undefined {
  const [, organization, module, scala, sbt, folder = '', type, file] = IVY_PATH.exec(path) ?? []
  // In Maven's layout, the name of a file has that of its folder.
  if (file === undefined || file.includes(`-${type}.`) || file.includes(`-${type}-`)) return undefined
  const isPlugin = scala !== undefined
  return {
    name: `${organization}:${module}${isPlugin ? `_${scala}_${sbt}` : ''}`,
    folder,
    file: `${isPlugin ? 'sbt' : 'ivy'}-${folder}.${type}~${file}`,
  }
}

/** The reverse of {@link fromIvyPath}. @param path `FOLDER/FILE` @returns undefined for a file in Maven's layout */
export function toIvyPath(name: string, path: string): string | undefined {
  const { layout, folder, type, file } = partsOf(path) ?? {}
  if (layout === undefined) return undefined
  const [organization, artifact = ''] = name.split(':')
  const module = layout === 'sbt' ? artifact.replace(PLUGIN_NAME, '$1/scala_$2/sbt_$3') : artifact
  return `${organization}/${module}/${folder}/${type}/${file}`
}

/** Returns the `ivy.xml` that describes a file. Both are `FOLDER/FILE`. Undefined for a file in Maven's layout. */
export function ivyDescriptorOf(path: string): string | undefined {
  const parts = partsOf(path)
  return parts && `${parts.folder}/${parts.layout}-${parts.folder}.ivys~ivy.xml`
}

function partsOf(path: string) {
  const [folder = '', name = ''] = path.split('/')
  const layout = ['ivy', 'sbt'].find((each) => name.startsWith(`${each}-${folder}.`))
  const [, type, file] = TYPE_AND_FILE.exec(name.slice(`${layout}-${folder}.`.length)) ?? []
  return layout === undefined || file === undefined ? undefined : { layout, folder, type, file }
}
