// A path does not say where its group ends. `com/acme/web/index.html` is a file of the version `web` of `com:acme`, and it is also in the
// folder of `com.acme:web`.
import { SNAPSHOT } from './maven-versions.js'

/** Stands for any artifact of a group. */
const ANY_ARTIFACT = 'x'

/**
 * Returns the names that the path of a request can be read as, that of its own artifact first. A group can lie in the folder of an unrelated
 * artifact, so the usual requests of a build are not read as those for an artifact above them.
 * @param name `GROUP:ARTIFACT`, perhaps followed by `/SNAPSHOT`
 * @param versionFile as `VERSION/FILE`. Undefined for metadata
 */
export function namesInRequest(name: string, versionFile?: string): string[] {
  const [artifact = '', snapshot] = name.split('/')
  const [version = snapshot, file] = versionFile?.split('/') ?? []
  const isOdd = file !== undefined && !file.includes(`-${version?.replace(SNAPSHOT, '')}`)
  if (file !== undefined && !isOdd && looksLikeVersion(version)) return [artifact]

  const [groupId = '', artifactId = ''] = artifact.split(':')
  const group = groupId.split('.')
  const steps = [...group, artifactId]
  if (version !== undefined) steps.push(version)
  if (isOdd) steps.push(file)

  const names = new Set([artifact])
  for (let at = 1; at < steps.length; at++) {
    const before = steps.slice(0, at).join('.')
    const isBelowGroup = at >= group.length
    if (isBelowGroup || isOdd || looksLikeVersion(steps[at + 1])) names.add(`${before}:${steps[at]}`)
    if (isBelowGroup) names.add(`${before}.${steps[at]}:${ANY_ARTIFACT}`)
  }
  return [...names]
}

function looksLikeVersion(folder = ''): boolean {
  return /^\d/.test(folder)
}
