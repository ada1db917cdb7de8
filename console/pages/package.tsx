import { Advisories } from './package-advisories.js'
import type { PackageData } from './package-data.js'
import { Facts, type PackageFacts } from './package-facts.js'
import { PackageFrame } from './package-frame.js'

/** The first page of a package: its readme, and what one wants to know before using it. */
export function PackagePage({
  data,
  readme,
  facts,
}: {
  readonly data: PackageData
  readonly readme: string | undefined
  readonly facts: PackageFacts
}) {
  return (
    <PackageFrame data={data}>
      <Advisories of={facts.advisories} />
      <div class="beside">
        {readme === undefined ? (
          <section class="readme">
            <p class="soft">This version has no readme.</p>
          </section>
        ) : (
          // The only HTML that is not ours. It was sanitised when it was made.
          <section class="readme" dangerouslySetInnerHTML={{ __html: readme }} />
        )}
        <aside aria-label="Facts">
          <Facts data={data} facts={facts} />
        </aside>
      </div>
    </PackageFrame>
  )
}
