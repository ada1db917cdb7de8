import type { UsedVersion } from '../../../cli/audit/lock-reader.js'

export const GRADLE_LOCK_NAMES = [
  'gradle.lockfile',
  'buildscript-gradle.lockfile',
  'settings-gradle.lockfile',
]

export function isGradleLock(text: string): boolean {
  return text.startsWith('# This is a Gradle generated file')
}

/** Each line is `GROUP:ARTIFACT:VERSION=CONFIGURATIONS`. Old releases of Gradle leave out the configurations. @returns undefined if one is not */
export function readGradleLock(text: string): UsedVersion[] | undefined {
  const used: UsedVersion[] = []
  for (const line of text.split(/[\r\n]/).map((each) => each.trim())) {
    if (line === '' || line.startsWith('#') || line.startsWith('empty=')) continue
    const [, name, version] = /^([^\s:=]+:[^\s:=]+):([^\s:=]+)(?:=|$)/.exec(line) ?? []
    if (name === undefined || version === undefined) return undefined
    used.push({ ecosystem: 'Maven', name, version })
  }
  return used
}
