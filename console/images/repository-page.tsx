import type { ComponentChildren } from 'preact'
import type { ImageCalls } from '../../src/client/calls/image-calls.js'
import { describeEach, readTagPage, type TagPage } from '../../src/client/image-overview.js'
import { formatCount } from '../../src/model/count.js'
import type { RepositorySummary } from '../../src/model/image.js'
import {
  formatDigest,
  type RepositoryRef,
  repositoryName,
  toImageDigest,
  toImageTag,
} from '../../src/model/image-name.js'
import type { ReadDemand } from '../../src/model/read-demand.js'
import { formatBytes } from '../../src/model/size.js'
import { AskedChange, Field, FoldedChange } from '../change-form.js'
import { Layout } from '../layout.js'
import { Age, Count, Link, NextPage } from '../parts.js'
import { powersIn } from '../settings/powers.js'
import { imagePage, useSite } from '../site.js'
import { Table } from '../table.js'
import { contentOf, ImageHeader, Pushed, ShortDigest, SIZE_COLUMN, sizeOf } from './image-parts.js'

export const ROWS_SHOWN = 30

function RepositoryFrame({
  repository: { ref, details, shownTag, tags, sizeBytes, changedAtMs, pulls = 0 },
  part,
  children,
}: {
  readonly repository: RepositorySummary
  readonly part: 'tags' | 'untagged'
  readonly children: ComponentChildren
}) {
  const site = useSite()
  const signs = part === 'tags' && powersIn(site, ref, { owners: [] }).publishes
  const newest = shownTag === undefined ? undefined : { tag: toImageTag(shownTag) }
  const facts = (
    <>
      {newest !== undefined && (
        <span>
          Last tag{' '}
          <Link to={imagePage(ref, newest)} class="version">
            {shownTag}
          </Link>
        </span>
      )}{' '}
      <Age atMs={changedAtMs} /> <span>{formatBytes(sizeBytes)} stored</span>{' '}
      <span>
        <Count of={pulls} one="pull" />
      </span>
    </>
  )
  return (
    <Layout title={repositoryName(ref)} place="images" signsFor={signs ? site.clusterId : undefined}>
      <article class="package image" id="live">
        <ImageHeader of={ref} facts={facts} details={details} pulled={newest}>
          <nav class="parts" aria-label="Repository">
            <Link to={imagePage(ref)} current={part === 'tags'}>
              <Count of={tags} one="tag" />
            </Link>
            <Link to={`${imagePage(ref)}?untagged`} current={part === 'untagged'}>
              Untagged
            </Link>
            {details.kind === 'chart' && newest && <Link to={imagePage(ref, newest)}>Readme</Link>}
          </nav>
        </ImageHeader>
        <div>{children}</div>
      </article>
    </Layout>
  )
}

/** @throws PACKAGE_NOT_FOUND */
export function readTags(
  images: ImageCalls,
  ref: RepositoryRef,
  prefix: string,
  cursor: string | undefined,
  demand: ReadDemand,
): Promise<TagPage> {
  // No tag has other characters, or is longer.
  const [start, after] = [prefix, cursor].map((text) => text?.slice(0, 129).replace(/[^\w.-]/g, '~'))
  return readTagPage(images, ref, { ...demand, size: ROWS_SHOWN, prefix: start, after })
}

export function TagsPage({ page, prefix }: { readonly page: TagPage; readonly prefix: string }) {
  const site = useSite()
  const { path } = site
  const { repository, tags, order, next } = page
  const { ref } = repository
  const name = repositoryName(ref)
  const mayDelete = powersIn(site, ref, { owners: [] }).publishes
  return (
    <RepositoryFrame repository={repository} part="tags">
      {(repository.tags > ROWS_SHOWN || prefix !== '') && (
        <form class="fields wide filters" action={path(imagePage(ref))}>
          <Field label="Tags that begin with" name="tag" value={prefix} maxLength={128} />
          <button type="submit">Filter</button>
        </form>
      )}
      <Table
        class="wide"
        columns={[
          order === 'newest' ? 'Tag, newest first' : 'Tag, by name',
          'Digest',
          'Content',
          SIZE_COLUMN,
          'Pushed',
          { name: 'Pulls', class: 'number' },
          ...(mayDelete ? [''] : []),
        ]}
        empty={`There is no ${prefix === '' ? '' : 'such '}tag.`}
        rows={tags.map((each, at) => [
          <>
            <Link to={imagePage(ref, { tag: each.tag })} class="name">
              {each.tag}
            </Link>
            {each.isImmutable && (
              <>
                {' '}
                <span class="flag plain">immutable</span>
              </>
            )}
          </>,
          <ShortDigest of={each.digest} in={ref} />,
          contentOf(each.manifest),
          sizeOf(each.manifest),
          <Pushed of={each} />,
          formatCount(each.pulls),
          !each.isImmutable && (
            <AskedChange
              id={`delete-tag-${at}`}
              label="Delete"
              title={`Delete the tag ${each.tag}`}
              change="deleteImageTag"
              values={{ repository: name, tag: each.tag }}
            >
              Its image stays, and can be pulled by its digest until a retention rule removes it.
            </AskedChange>
          ),
        ])}
      />
      <NextPage to={imagePage(ref)} cursor={next} query={{ ...(prefix && { tag: prefix }) }} />
      {mayDelete && (
        <FoldedChange
          title="Delete this repository"
          label="Delete"
          change="deleteRepository"
          values={{ repository: name }}
        >
          <Field label={`This cannot be undone. Type ${name} to confirm`} name="confirmed" isLong required />
        </FoldedChange>
      )}
    </RepositoryFrame>
  )
}

/** Reads the manifests that no tag and no index names, among those of one listing. @throws PACKAGE_NOT_FOUND, INVALID_ARGUMENT */
export async function readUntagged(
  images: ImageCalls,
  ref: RepositoryRef,
  cursor: string | undefined,
  demand: ReadDemand,
) {
  const after = cursor ? toImageDigest(cursor, 'cursor') : undefined
  const [{ repository }, { entries, hasMore, index, historyId }] = await Promise.all([
    images.describeTags(ref, { ...demand, limit: 1 }),
    images.listManifests(ref, { ...demand, after }),
  ])
  const all = entries.filter(({ tagCount, parents }) => tagCount + parents === 0).map(({ digest }) => digest)
  const shown = all.slice(0, ROWS_SHOWN)
  const last = all.length > ROWS_SHOWN ? shown.at(-1) : hasMore ? entries.at(-1)?.digest : undefined
  const manifests = await describeEach(images, ref, shown, {
    consistency: 'stale',
    minIndex: index,
    historyId,
  })
  return { repository, manifests: [...manifests.values()], next: last && formatDigest(last) }
}

export function UntaggedPage({ repository, manifests, next }: Awaited<ReturnType<typeof readUntagged>>) {
  const { ref } = repository
  return (
    <RepositoryFrame repository={repository} part="untagged">
      <Table
        class="wide"
        columns={['Digest', 'Content', SIZE_COLUMN, 'Pushed']}
        empty={
          next === undefined
            ? 'There is no manifest that no tag and no index names.'
            : 'None so far. The next page searches more manifests.'
        }
        rows={manifests.map((each) => [
          <ShortDigest of={each.digest} in={ref} />,
          <>
            {contentOf(each)}{' '}
            {each.subject !== undefined && (
              <>
                for <ShortDigest of={each.subject} in={ref} />
              </>
            )}
          </>,
          sizeOf(each),
          <Pushed of={each} />,
        ])}
      />
      <NextPage to={imagePage(ref)} cursor={next} query={{ untagged: '' }} />
    </RepositoryFrame>
  )
}
