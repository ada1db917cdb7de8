import { readAcceptedChange } from '../../src/access/signed-change.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { versionPath } from '../../src/gateway/rest/package-path.js'
import { counted } from '../../src/model/count.js'
import { type DescribedVersion, ownerNamesOf } from '../../src/model/package-description.js'
import { formatBytes } from '../../src/model/size.js'
import { keyIdOf } from '../../src/trust/public-key.js'
import { jobInWords } from '../change-words.js'
import { DownloadChart } from '../download-chart.js'
import { Count, Link } from '../parts.js'
import { packagePage, qualified, searchPage } from '../site.js'
import { readAdvisories } from './package-advisories.js'
import { ifThere, type PackageData } from './package-data.js'
import { Who } from './who.js'

/** Reads what the first page of a package shows beside its readme. */
export async function readFacts(caller: GatewayCaller, data: PackageData) {
  const { client } = caller
  const { ref, shown, demand } = data
  const {
    metadata: { id },
    signatures,
  } = shown.version
  const [stats, quality, advisories, chain] = await Promise.all([
    ifThere(client.stats(ref, { ...demand, versions: [id.version] })),
    ifThere(client.quality(ref, demand)),
    readAdvisories(caller, data, [id.version]),
    shown.isFromJob && ifThere(client.access.trustChain(id, demand)),
  ])
  const link = chain?.links.find(({ statement }) => keyIdOf(statement.publicKey) === signatures[0]?.keyId)
  const signIn = link && readAcceptedChange(link.statement.text)
  return { stats, quality, advisories, job: signIn?.action === 'signIn' ? jobInWords(signIn) : undefined }
}

export type PackageFacts = Awaited<ReturnType<typeof readFacts>>

/** Who published a version. */
export function Publisher({ of: { publisher, isFromJob } }: { readonly of: DescribedVersion }) {
  if (publisher === undefined) return null
  return (
    <>
      <Who name={publisher} /> {isFromJob && <span class="flag plain">CI job</span>}
    </>
  )
}

/** Downloads the archive of a version, and says its size. Leads to its files if it has those instead. */
export function ArchiveLink({
  of: {
    version: { metadata, content },
    files,
  },
  verb,
}: {
  readonly of: DescribedVersion
  readonly verb?: string
}) {
  if (files !== undefined)
    return <Link to={packagePage(metadata.id, 'files')}>{counted(files.length, 'file')}</Link>
  if (content === undefined) return <span class="soft">none</span>
  return (
    <Link to={`/api/v1${versionPath(metadata.id)}/download`}>
      {verb} {formatBytes(content.sizeBytes)}
    </Link>
  )
}

export function Facts({
  data,
  facts: { stats, quality, job },
}: {
  readonly data: PackageData
  readonly facts: PackageFacts
}) {
  const { shown } = data
  const owners = ownerNamesOf(data)
  const { metadata, content } = shown.version
  const { npm, cargo } = shown.facts
  const { files } = shown
  const pythons = new Set(files?.flatMap(({ pypi }) => pypi?.requiresPython ?? []))
  const engines =
    npm?.engines.map(({ name, value }) => `${name} ${value}`) ?? [...pythons].map((each) => `Python ${each}`)
  return (
    <>
      {stats !== undefined && (
        <section>
          <h2>Downloads</h2>
          <DownloadChart days={stats.days} />
          <p class="soft">
            <Count of={stats.downloads} one="download" /> in total
          </p>
        </section>
      )}
      <dl>
        {(content ?? files) !== undefined && (
          <>
            <dt>{files ? 'Files' : 'Archive'}</dt>
            <dd class="number">
              <ArchiveLink of={shown} verb="Download" />
              {npm !== undefined && `, ${formatBytes(npm.unpackedBytes)} unpacked`}
            </dd>
          </>
        )}
        {engines.length > 0 && (
          <>
            <dt>Requires</dt>
            <dd>{engines.join(', ')}</dd>
          </>
        )}
        {cargo?.rustVersion !== undefined && (
          <>
            <dt>Requires</dt>
            <dd>Rust {cargo.rustVersion}</dd>
          </>
        )}
        {npm?.hasInstallScript && (
          <>
            <dt>Take care</dt>
            <dd>It runs a script when it is installed.</dd>
          </>
        )}
        <WebLink title="Repository" address={metadata.repository} />
        <WebLink title="Homepage" address={metadata.homepage} />
        {metadata.authors.length > 0 && (
          <>
            <dt>{metadata.authors.length === 1 ? 'Author' : 'Authors'}</dt>
            {metadata.authors.slice(0, 5).map((author) => (
              <dd>
                <Link to={searchPage(qualified('author', author))}>
                  {author.replace(/ *(<[^>]*>|\([^)]*\))/g, '') || author}
                </Link>
              </dd>
            ))}
          </>
        )}
        {shown.publisher !== undefined && (
          <>
            <dt>Published by</dt>
            <dd>
              <Publisher of={shown} />
            </dd>
            {job !== undefined && <dd class="soft">A job {job}</dd>}
          </>
        )}
        <dt>{owners.length === 1 ? 'Owner' : 'Owners'}</dt>
        {owners.length === 0 && <dd>The admins</dd>}
        {owners.map((owner) => (
          <dd>
            <Who name={owner} />
          </dd>
        ))}

        {metadata.keywords.length > 0 && (
          <>
            <dt>Keywords</dt>
            <dd class="tags">
              {metadata.keywords.map((keyword) => (
                <Link to={searchPage(qualified('keyword', keyword))}>{keyword}</Link>
              ))}
            </dd>
          </>
        )}
      </dl>
      {quality !== undefined && (
        <section>
          <h2>
            Quality <span class="number">{Math.round(quality.score * 100)}</span>{' '}
            <span class="soft">of 100</span>
          </h2>
          <details>
            <summary>What it consists of</summary>
            <dl class="quality">
              {quality.parts.map(({ name, score, weight, advice }) => (
                <>
                  <dt>{name}</dt>
                  <dd>
                    <meter
                      value={score}
                      min={0}
                      max={1}
                      title={`${Math.round(score * 100)} %, weight ${Math.round(weight * 100)} %`}
                    />
                    {advice !== undefined && <span class="soft">{advice}</span>}
                  </dd>
                </>
              ))}
            </dl>
          </details>
        </section>
      )}
    </>
  )
}

function WebLink({ title, address }: { readonly title: string; readonly address: string | undefined }) {
  if (address === undefined) return null
  const web = address
    .replace(/^git\+/, '')
    .replace(/^(git|ssh):\/\/(git@)?/, 'https://')
    .replace(/\.git$/, '')
  const isWeb = /^https?:\/\//.test(web) && URL.canParse(web)
  return (
    <>
      <dt>{title}</dt>
      <dd>
        {isWeb ? (
          <a href={web} rel="nofollow noopener ugc">
            {web.replace(/^https?:\/\/(www\.)?/, '').replace(/\/$/, '')}
          </a>
        ) : (
          address
        )}
      </dd>
    </>
  )
}
