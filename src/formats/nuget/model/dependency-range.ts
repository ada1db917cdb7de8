// The ranges of dependencies: https://learn.microsoft.com/nuget/concepts/package-versioning#version-ranges.
import type { Version } from '../../../model/version.js'
import { NUGET_VERSIONS, normalVersion } from './nuget-versions.js'

const INTERVAL = /^([[(])([^,]*)(?:,([^,]*))?([\])])$/
/** A star stands for the last number, for the rest of the labels, or for both: `1.*`, `1.0.0-rc.*`, `1.*-*`. */
const FLOATING = /^(?:(?:\d+\.){0,3}\*(?:-[^*+]*\*)?|[\d.]+-[^*+]*\*)$/

/** Whether NuGet can read a text as the range of a dependency, such as `1.0`, `[1.0, 2.0)` or `6.*`. */
export function isDependencyRange(text: string): boolean {
  const [, open, lowText = '', highText, close] = INTERVAL.exec(text)?.map((part) => part?.trim()) ?? []
  if (open === undefined) return lowerBoundIn(text) !== undefined
  const includesLow = open === '['
  const includesHigh = close === ']'
  if (highText === undefined) return includesLow && includesHigh && normalVersion(lowText) !== undefined
  // NuGet writes the range of all versions with a blank, and cannot read it without one.
  if (lowText === '' && highText === '') return text.includes(' ')
  const low = lowerBoundIn(lowText)
  const high = normalVersion(highText)
  if (lowText === '') return high !== undefined
  if (highText === '') return low !== undefined
  if (low === undefined || high === undefined) return false
  const order = NUGET_VERSIONS.compare(low, high)
  return order < 0 || (order === 0 && includesLow === includesHigh)
}

/** Only a lower bound may float. It then counts as the lowest version that fits. */
function lowerBoundIn(text: string): Version | undefined {
  if (!FLOATING.test(text)) return normalVersion(text)
  return normalVersion(text.replace(/(?<=^|[.-])\*/g, '0').replace('*', ''))
}
