import type { ComponentChildren } from 'preact'
import type { ImageCalls } from '../../src/client/calls/image-calls.js'
import { describeEach } from '../../src/client/image-overview.js'
import type { Annotations, Descriptor } from '../../src/formats/oci/archive/image-manifest.js'
import { manifestContents } from '../../src/formats/oci/archive/stored-manifest.js'
import { formatCount } from '../../src/model/count.js'
import { undefinedOn } from '../../src/model/error.js'
import {
  formatDigest,
  formatImage,
  type ManifestReference,
  type RepositoryRef,
  toImageDigest,
  toImageTag,
} from '../../src/model/image-name.js'
import { startOfText } from '../../src/model/quoted.js'
import type { ReadDemand } from '../../src/model/read-demand.js'
import { formatBytes } from '../../src/model/size.js'
import { Layout } from '../layout.js'
import { Link, NextPage } from '../parts.js'
import { imagePage, qualified, searchPage } from '../site.js'
import { type Column, type Row, Table } from '../table.js'
import type { ChartReadme } from './chart-readme.js'
import {
  contentOf,
  ImageHeader,
  Pushed,
  ShortDigest,
  SIZE_COLUMN,
  shortDigest,
  sizeOf,
  typeInWords,
} from './image-parts.js'
import { ROWS_SHOWN } from './repository-page.js'

/** Of layers and annotations. An image of docker has at most 127 layers. */
const LONG_ROWS_SHOWN = 128
const TEXT_LENGTH_MAX = 500

/** Reads a manifest, what it names, and a page of its referrers. It is no pull. @throws VERSION_NOT_FOUND, PURGED */
export async function readManifest(
  images: ImageCalls,
  ref: RepositoryRef,
  reference: ManifestReference,
  cursor: string | undefined,
  first: ReadDemand,
) {
  const after = cursor ? toImageDigest(cursor, 'cursor') : undefined
  const manifest = await images.describeManifest(ref, reference, first)
  const { digest, index, historyId } = manifest
  const demand = { consistency: 'stale', minIndex: index, historyId } as const
  const [{ content }, referrers, signature] = await Promise.all([
    images.getManifest(ref, { digest }, demand),
    images.listReferrers(ref, digest, { ...demand, after, limit: ROWS_SHOWN }),
    // Where cosign puts a signature unless it uses referrers.
    images
      .describeManifest(ref, { tag: toImageTag(`sha256-${digest}.sig`) }, demand)
      .catch(undefinedOn('VERSION_NOT_FOUND', 'PURGED', 'VERSION_DISTRUSTED')),
  ])
  const parsed = manifestContents(content)
  const named = [...parsed.manifests.slice(0, ROWS_SHOWN), ...referrers.entries].map((each) => each.digest)
  const others = await describeEach(images, ref, named, demand)
  return { ref, reference, manifest, parsed, referrers, signature, others, demand }
}

type ManifestData = Awaited<ReturnType<typeof readManifest>>

/** @param readme absent unless it is a chart */
export function ManifestPage({
  data,
  readme,
}: {
  readonly data: ManifestData
  readonly readme: ChartReadme | undefined
}) {
  const { ref, reference, manifest, parsed, others } = data
  const suffix = 'tag' in reference ? `:${reference.tag}` : `@${shortDigest(manifest.digest)}`
  const annotations = Object.entries(parsed.annotations)
  return (
    <Layout title={formatImage(ref, reference)} place="images">
      <article class="package image">
        <ImageHeader
          of={ref}
          suffix={suffix}
          facts={<span>{sizeOf(manifest)}</span>}
          details={manifest.details}
          pulled={reference}
        />
        <div class="beside">
          <div class="sections">
            {parsed.isOmitted && (
              <p class="soft">This manifest is too large to show its layers and annotations.</p>
            )}
            {readme && 'absence' in readme && <p class="soft">{readme.absence}</p>}
            {/* It was sanitised when it was made. */}
            {readme && 'html' in readme && (
              <section class="readme" dangerouslySetInnerHTML={{ __html: readme.html }} />
            )}
            <Part
              title={manifest.details.platforms.length > 0 ? 'Platforms' : 'Manifests'}
              columns={['Digest', 'Content', SIZE_COLUMN]}
              total={parsed.manifests.length}
              rows={parsed.manifests.slice(0, ROWS_SHOWN).map((entry) => {
                const found = others.get(entry.digest)
                return [
                  <ShortDigest of={entry.digest} in={found && ref} />,
                  entryInWords(entry) ?? (found ? contentOf(found) : entry.mediaType),
                  sizeOf(found),
                ]
              })}
            />
            <Part
              title="Layers"
              columns={['Digest', 'Content', SIZE_COLUMN]}
              total={parsed.layers.length}
              rows={parsed.layers.slice(0, LONG_ROWS_SHOWN).map((layer) => [
                <ShortDigest of={layer.digest} />,
                <>
                  {titleOf(layer.annotations) ?? layer.mediaType}{' '}
                  {layer.isForeign && <span class="flag plain">foreign</span>}
                </>,
                formatBytes(layer.sizeBytes),
              ])}
            />
            <Referrers data={data} />
            <Part
              title="Annotations"
              columns={['Name', 'Value']}
              total={annotations.length}
              rows={annotations
                .slice(0, LONG_ROWS_SHOWN)
                .map(([name, value]) => [<code>{cut(name)}</code>, cut(value)])}
            />
          </div>
          <aside aria-label="Facts">
            <Facts data={data} />
          </aside>
        </div>
      </article>
    </Layout>
  )
}

/** A table with a heading. Without rows, it is left out. */
function Part({
  title,
  columns,
  rows,
  total = rows.length,
  children,
}: {
  readonly title: string
  readonly columns: readonly Column[]
  readonly rows: readonly Row[]
  readonly total?: number
  readonly children?: ComponentChildren
}) {
  if (rows.length === 0) return null
  return (
    <section>
      <h2>{title}</h2>
      <Table columns={columns} rows={rows} />
      {total > rows.length && <p class="soft">And {formatCount(total - rows.length)} more.</p>}
      {children}
    </section>
  )
}

function Referrers({
  data: { ref, reference, referrers, signature, others },
}: {
  readonly data: ManifestData
}) {
  const all = [
    ...(signature === undefined ? [] : [{ ...signature, what: 'signature' }]),
    ...referrers.entries.map((each) => ({ ...(others.get(each.digest) ?? each), what: typeInWords(each) })),
  ]
  const last = referrers.hasMore ? referrers.entries.at(-1) : undefined
  return (
    <Part
      title="Referrers"
      columns={['Digest', 'Content', SIZE_COLUMN, 'Pushed']}
      rows={all.map((each) => [
        <ShortDigest of={each.digest} in={ref} />,
        <span title={each.artifactType}>{each.what}</span>,
        formatBytes(each.totalBytes),
        <Pushed of={each} />,
      ])}
    >
      <p class="soft">The registry does not verify these.</p>
      <NextPage to={imagePage(ref, reference)} cursor={last && formatDigest(last.digest)} />
    </Part>
  )
}

function Facts({ data: { ref, manifest } }: { readonly data: ManifestData }) {
  const { digest, tags, tagCount, subject, details, mediaType, artifactType } = manifest
  const facts: Record<string, ComponentChildren> = {
    Digest: <code>{formatDigest(digest)}</code>,
    Tags: tagCount > 0 && (
      <span class="tags">
        {tags.map((tag) => (
          <Link to={imagePage(ref, { tag: toImageTag(tag) })}>{tag}</Link>
        ))}
        {tagCount > tags.length && <span class="soft">and {formatCount(tagCount - tags.length)} more</span>}
      </span>
    ),
    'First pushed': <Pushed of={manifest} />,
    Platforms: details.platforms.join(', '),
    'Refers to': subject && <ShortDigest of={subject} in={ref} />,
    Keywords: details.keywords.length > 0 && (
      <span class="tags">
        {details.keywords.map((keyword) => (
          <Link to={searchPage(qualified('keyword', keyword))}>{keyword}</Link>
        ))}
      </span>
    ),
    'Media type': mediaType,
    'Artifact type': details.kind === 'artifact' && artifactType,
  }
  return (
    <dl>
      {Object.entries(facts).map(
        ([name, value]) =>
          value && (
            <>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </>
          ),
      )}
    </dl>
  )
}

function entryInWords({ annotations, platform }: Descriptor): string | undefined {
  return annotations['vnd.docker.reference.type'] === 'attestation-manifest'
    ? 'attestation'
    : platform && cut(platform)
}

/** oras puts the name of a file here. */
function titleOf(annotations: Annotations): string | undefined {
  return cut(annotations['org.opencontainers.image.title'] ?? '') || undefined
}

function cut(text: string): string {
  return text.length > TEXT_LENGTH_MAX ? `${startOfText(text, TEXT_LENGTH_MAX)}…` : text
}
