/** Such as `go1.20`, `1.22rc1`, or `1.21.8 X:boringcrypto` with an experiment. */
const GO_RELEASE = /^(?:go|v)?(\d+\.\d+)(\.\d+)?(?:(beta|rc)(\d+))?(?:[ -]X:.*)?$/

/** Advisories name the standard library `stdlib`, and write its releases as semver. */
export function advisedModule(name: string, version: string): { name: string; version: string } {
  // Go marks a build from a checkout with changes as dirty.
  if (name !== 'stdlib' && name !== 'std') return { name, version: version.replace(/[+.]dirty$/, '') }
  const [, minor, patch = '.0', stage, number] = GO_RELEASE.exec(version) ?? []
  if (minor === undefined) return { name: 'stdlib', version }
  const prerelease = stage === undefined ? '' : `-${stage}.${number}`
  return { name: 'stdlib', version: `${minor}${patch}${prerelease}` }
}
