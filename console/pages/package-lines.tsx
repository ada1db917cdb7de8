import type { PackageSummary } from '../../src/model/summary.js'
import { Age, Count, Flags, FormatLabel, PackageLink } from '../parts.js'
import { withoutVersion } from '../site.js'

/** A list of packages, one line for each. */
export function PackageLines({ packages }: { readonly packages: readonly PackageSummary[] }) {
  return (
    <ol class="lines">
      {packages.map(({ id, format, description, publishedAtMs, yanked, deprecated, downloads }) => (
        <li>
          <PackageLink to={withoutVersion(id)} format={format} /> <FormatLabel of={format} />{' '}
          <span class="version">{id.version}</span> <Flags yanked={yanked} deprecated={deprecated} />{' '}
          <span class="soft cut">{description}</span>
          {downloads === undefined ? (
            <Age atMs={publishedAtMs} />
          ) : (
            <span class="soft">
              <Count of={downloads} one="download" />
            </span>
          )}
        </li>
      ))}
    </ol>
  )
}
