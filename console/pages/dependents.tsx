import type { GatewayCaller } from '../../src/gateway/callers.js'
import { NextPage, PackageLink } from '../parts.js'
import { packagePage, withoutVersion } from '../site.js'
import { ifThere, type PackageData } from './package-data.js'
import { PackageFrame } from './package-frame.js'
import { PackageLines } from './package-lines.js'

/** Reads a page of packages whose latest version depends on this one, and what they use with it. */
export async function readDependents(
  { client }: GatewayCaller,
  { ref, demand }: PackageData,
  cursor: string | undefined,
) {
  const [page, together] = await Promise.all([
    client.registry.listDependents(ref, { pageToken: cursor, ...demand }),
    cursor === undefined ? ifThere(client.usedTogether(ref, demand)) : undefined,
  ])
  return { page, together }
}

export function DependentsPage({
  data,
  found: { page, together },
}: {
  readonly data: PackageData
  readonly found: Awaited<ReturnType<typeof readDependents>>
}) {
  return (
    <PackageFrame data={data} part="dependents">
      <div class="beside">
        <section>
          {page.entries.length === 0 && <p class="soft">No package in this registry depends on it.</p>}
          <PackageLines packages={page.entries} />
          <NextPage to={packagePage(data.ref, 'dependents')} cursor={page.nextPageToken} />
        </section>
        {together !== undefined && together.packages.length > 0 && (
          <aside aria-label="Used together">
            <section>
              <h2>They also use</h2>
              <ul class="facet">
                {together.packages.map(({ summary: { id, format }, shared }) => (
                  <li>
                    <PackageLink to={withoutVersion(id)} format={format} />
                    <span class="soft number">{shared}</span>
                  </li>
                ))}
              </ul>
            </section>
          </aside>
        )}
      </div>
    </PackageFrame>
  )
}
