// What `dotnet restore` audits a project with: https://learn.microsoft.com/nuget/api/vulnerability-info.
import type { GatewayCaller } from '../../../gateway/callers.js'
import { SEVERITIES } from '../../../model/advisory.js'
import { undefinedOn } from '../../../model/error.js'

/** Lists the one page with all advisories. It is empty if none were imported. @param base the address of the feed, up to `/v3` */
export async function vulnerabilityIndex({ client }: GatewayCaller, base: string): Promise<object[]> {
  const found = await client.advisories.find('NuGet', new Map()).catch(undefinedOn('ADVISORIES_MISSING'))
  if (found === undefined) return []
  const updated = new Date(found.importedAtMs).toISOString()
  return [{ '@name': 'all', '@id': `${base}/vulnerabilities/all.json`, '@updated': updated }]
}

/** @throws ADVISORIES_MISSING */
export async function vulnerabilityPage({ client }: GatewayCaller): Promise<object> {
  const { packages } = await client.advisories.all('NuGet')
  const entries = packages.map(({ name, advisories }) => {
    const ranges = advisories.flatMap(({ severity, url, vulnerableVersions }) =>
      intervalsOf(vulnerableVersions).map((versions) => ({
        severity: SEVERITIES.indexOf(severity),
        url,
        versions,
      })),
    )
    return [name, ranges] as const
  })
  return Object.fromEntries(entries)
}

/** `>=1.0.0,<2.0.0 || 3.0.0` becomes `[1.0.0, 2.0.0)` and `[3.0.0]`. */
export function intervalsOf(ranges: string): string[] {
  return ranges
    .split(' || ')
    .filter(Boolean)
    .map((range) => {
      if (/^\d/.test(range)) return `[${range}]`
      const [, low = '0.0.0-0'] = /^>=([^,]+)/.exec(range) ?? []
      const [, isIncluded, high = ''] = /<(=?)(.+)$/.exec(range) ?? []
      return `[${low}, ${high}${isIncluded ? ']' : ')'}`
    })
}
