import { counted, formatCount } from '../../src/model/count.js'
import { MarketplaceError } from '../../src/model/error.js'
import { namesImage } from '../../src/model/image-name.js'
import {
  type AffectedPage,
  type AffectedVersion,
  affectedName,
  describeDays,
  describeDownloader,
} from '../../src/model/inventory.js'
import { shellWord } from '../../src/model/quoted.js'
import { Field } from '../change-form.js'
import { Layout } from '../layout.js'
import { Link, NextPage, Refusal } from '../parts.js'
import { type Signed, SignedPart } from '../signed-part.js'
import { affectedPage, useSite } from '../site.js'
import { Table } from '../table.js'
import { AdvisoryLink, Fix } from './vulnerability-parts.js'

export interface AffectedData {
  readonly query: string
  readonly offset: number
  /** Whether the reader asks who downloaded each. */
  readonly who: boolean
  readonly found: Signed<AffectedPage>
}

/** Answers "are we affected?". */
export function AffectedSearchPage(data: AffectedData) {
  const { query, offset, who, found } = data
  const { path, clusterId } = useSite()
  const show = (page: AffectedPage) => <Results data={data} page={page} />
  return (
    <Layout title={query === '' ? 'Are we affected?' : `Affected by ${query}`} place="affected" signsFor={who ? clusterId : undefined}>
      <h1>Are we affected?</h1>
      <form class="fields wide filters" action={path('/affected')}>
        <Field
          label="Advisory or package"
          name="q"
          isLong
          required
          value={query}
          placeholder="CVE-2021-44228, npm:lodash@4.17.20 or deb:openssl"
        />
        <button type="submit">Find</button>
      </form>
      <div id="live">
        {query !== '' && who && (
          <SignedPart
            call="FindDownloaders"
            arguments={{ query, offset: offset || undefined }}
            found={found}
            who="admins"
            command={`affected ${shellWord(query)} --who`}
          >
            {show}
          </SignedPart>
        )}
        {!who &&
          found !== undefined &&
          (found instanceof MarketplaceError ? <Refusal of={found} /> : show(found))}
      </div>
    </Layout>
  )
}

function Results({
  data: { query, offset, who },
  page,
}: {
  readonly data: AffectedData
  readonly page: AffectedPage
}) {
  const { rights } = useSite()
  const { affected, total, unscannedImages, pendingRepositories, historySince } = page
  const end = offset + affected.length
  const showsHistory = who && historySince !== ''
  return (
    <>
      {pendingRepositories > 0 && (
        <p class="notice">
          This list is not complete: the registry is still reading{' '}
          {counted(pendingRepositories, 'repository', 'repositories')}. Load the page again.
        </p>
      )}
      {unscannedImages > 0 && (
        <p class="notice">
          Not scanned, and perhaps affected too: {counted(unscannedImages, 'image')}.{' '}
          <Link to="/manual/vulnerabilities#scan-images">How to scan</Link>
        </p>
      )}
      <p>
        {total === 0 ? 'No known version or image is affected.' : `${formatCount(total)} affected.`}{' '}
        {total > 0 && !who && rights.isAdmin && (
          <Link to={`${affectedPage(query)}&who=on`}>Show who downloaded them</Link>
        )}
        {who &&
          (showsHistory
            ? `Downloads are known since ${historySince}.`
            : 'The download history is switched off.')}
      </p>
      <Table
        class="wide"
        columns={[
          'Version or image',
          'Component',
          'Advisory',
          'Fixed in',
          ...(showsHistory ? ['Downloaded by'] : []),
        ]}
        rows={affected.map((each) => [
          <Name of={each} />,
          each.matches.map(({ component, version }) => <div>{`${component}@${version}`}</div>),
          each.matches.map((match) => <div>{match.id !== '' && <AdvisoryLink of={match} />}</div>),
          each.matches.map((match) => <div>{match.id !== '' && <Fix of={match} />}</div>),
          <Downloaders of={each} />,
        ])}
      />
      <NextPage
        to="/affected"
        cursor={end < total ? String(end) : undefined}
        query={{ q: query, ...(who && { who: 'on' }) }}
      />
    </>
  )
}

function Name({ of }: { readonly of: AffectedVersion }) {
  const name = affectedName(of)
  if (of.source !== 'hosted')
    return (
      <>
        {name} <span class="flag plain">{of.source}</span>
      </>
    )
  const page = namesImage(of.package)
    ? `/images/${of.package.replace('oci:', '')}@${of.version}`
    : `/packages/${name.replace(/^npm:@?/, '')}`
  return (
    <Link to={page} class="name">
      {name}
    </Link>
  )
}

function Downloaders({ of: { downloaders, moreDownloaders } }: { readonly of: AffectedVersion }) {
  if (downloaders.length === 0) return <span class="soft">nobody</span>
  return (
    <>
      {downloaders.map((each) => (
        <div>
          {describeDownloader(each)} <span class="soft">{describeDays(each)}</span>
        </div>
      ))}
      {moreDownloaders > 0 && <div class="soft">and {formatCount(moreDownloaders)} more</div>}
    </>
  )
}
