import type { GatewayCaller } from '../../src/gateway/callers.js'
import { formatCount } from '../../src/model/count.js'
import { hasFiles, versionsOf } from '../../src/model/name-prefix.js'
import { Age, Flags, Link, NextPage } from '../parts.js'
import { packagePage } from '../site.js'
import { Table } from '../table.js'
import { readAdvisories } from './package-advisories.js'
import { ifThere, type PackageData } from './package-data.js'
import { ArchiveLink, Publisher } from './package-facts.js'
import { PackageFrame } from './package-frame.js'

const VERSIONS_SHOWN = 50

/** Reads a page of versions, the highest first. @param cursor the last version of the page before @throws INVALID_VERSION */
export async function readVersions(caller: GatewayCaller, data: PackageData, cursor: string | undefined) {
  const { parse, compare } = versionsOf(data.ref)
  const after = cursor === undefined ? undefined : parse(cursor, 'cursor')
  const end =
    1 +
    data.versions.findLastIndex(
      ({ version }) => after === undefined || compare(version.metadata.id.version, after) < 0,
    )
  const shown = data.versions.slice(Math.max(0, end - VERSIONS_SHOWN), end).reverse()
  const versions = shown.map(({ version }) => version.metadata.id.version)
  const [stats, advisories] = await Promise.all([
    ifThere(caller.client.stats(data.ref, { ...data.demand, versions })),
    readAdvisories(caller, data, versions),
  ])
  const downloads = new Map(stats?.versionDownloads.map((each) => [each.version, each.downloads]))
  return { shown, downloads, advisories, next: end > VERSIONS_SHOWN ? versions.at(-1) : undefined }
}

export function VersionsPage({
  data,
  page: { shown, downloads, advisories, next },
}: {
  readonly data: PackageData
  readonly page: Awaited<ReturnType<typeof readVersions>>
}) {
  const { ref, tags } = data
  const rows = shown.map((each) => {
    const { metadata, yanked, yankReason, deprecated, publishedAtMs } = each.version
    const { version } = metadata.id
    const to = packagePage({ ...ref, version })
    const [worst, ...others] = advisories.filter(({ versions }) => versions.includes(version))
    const cells = [
      <>
        <Link to={to} class="version">
          {version}
        </Link>
        {tags.map(
          (tag) =>
            tag.version === version && (
              <>
                {' '}
                <span class="flag plain">{tag.name}</span>
              </>
            ),
        )}
      </>,
      <Age atMs={publishedAtMs} />,
      <Publisher of={each} />,
      <ArchiveLink of={each} />,
      formatCount(downloads.get(version) ?? 0),
      each !== data.versions[0] && <Link to={packagePage({ ...ref, version }, 'changes')}>Changes</Link>,
      (worst !== undefined || yanked || deprecated !== undefined) && (
        <>
          {worst && (
            <Link to={`${to}#advisories`} class={`flag ${worst.severity}`}>
              {worst.severity} advisory{others.length > 0 && ` +${others.length}`}
            </Link>
          )}{' '}
          <Flags yanked={yanked} deprecated={deprecated} />{' '}
          {[yankReason, deprecated].filter(Boolean).join('; ')}
        </>
      ),
    ]
    return { cells, class: yanked ? 'yanked' : undefined }
  })
  const [archive, counted] = [
    { name: hasFiles(ref) ? 'Files' : 'Archive', class: 'number' },
    { name: 'Downloads', class: 'number' },
  ]
  return (
    <PackageFrame data={data} part="versions">
      <div class="wide">
        <Table
          class="versions"
          columns={['Version', 'Published', 'By', archive, counted, 'Review', 'Notes']}
          rows={rows}
          empty={
            <>
              There is no lower version. <Link to={packagePage(ref, 'versions')}>See the highest</Link>.
            </>
          }
        />
        <NextPage to={packagePage(ref, 'versions')} cursor={next} />
      </div>
    </PackageFrame>
  )
}
