/** A version in one of npm's documents. */
export type VersionFields = Readonly<Record<string, unknown>>

/** Fields of a version that installers read. */
const INSTALLED = [
  'name',
  'version',
  'deprecated',
  'dependencies',
  'optionalDependencies',
  'acceptDependencies',
  'bundleDependencies',
  'bundledDependencies',
  'peerDependencies',
  'peerDependenciesMeta',
  'bin',
  'directories',
  'engines',
  'os',
  'cpu',
  'libc',
  '_hasShrinkwrap',
  'hasInstallScript',
  'funding',
  'dist',
] as const
const INSTALL_SCRIPTS = ['preinstall', 'install', 'postinstall'] as const

/** Returns a version as the abbreviated document has it. */
export function abbreviated(version: VersionFields): VersionFields {
  const installs = version.hasInstallScript ?? namesInstallScript(version)
  const part = Object.fromEntries(
    INSTALLED.flatMap((field) => (version[field] === undefined ? [] : [[field, version[field]]])),
  )
  return installs === true ? { ...part, hasInstallScript: true } : part
}

/** Whether the fields of a version say that installing it runs its code. */
export function namesInstallScript(version: VersionFields): boolean {
  const scripts: VersionFields = Object(version.scripts)
  return version.gypfile === true || INSTALL_SCRIPTS.some((each) => scripts[each])
}
