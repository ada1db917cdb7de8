import type { DescribedManifest, ImageCalls } from '../../client/calls/image-calls.js'
import type { InventoryCalls } from '../../client/calls/inventory-calls.js'
import { type DescribedTag, describeEach, pullLines, readTagPage } from '../../client/image-overview.js'
import { runnable } from '../../formats/oci/archive/image-details.js'
import { manifestContents } from '../../formats/oci/archive/stored-manifest.js'
import { isLoopback, isUrl } from '../../model/address.js'
import { formatAge } from '../../model/age.js'
import { counted } from '../../model/count.js'
import { undefinedOn } from '../../model/error.js'
import type { ImageKind } from '../../model/image.js'
import {
  formatDigest,
  formatImage,
  type ManifestReference,
  parseImage,
  type RepositoryRef,
  repositoryName,
  toImageTag,
} from '../../model/image-name.js'
import type { ImageReport } from '../../model/inventory.js'
import { describeReport } from '../../model/inventory.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { formatBytes } from '../../model/size.js'
import { type CommandContext, readDemand, type StaleOption } from '../command-context.js'
import { matchLine } from '../inventory/affected-command.js'
import { localUrl } from '../setup/default-address.js'
import { aligned } from './aligned.js'

/** Tags without `--versions`, and platforms and referrers of a manifest. */
const ROWS_SHOWN = 20
/** With `--versions`, each page describes this many manifests at once. */
const PAGE_TAGS = 100

interface Shown {
  readonly object: Readonly<Record<string, unknown>>
  readonly lines: readonly string[]
  /** What the line to pull names. */
  readonly pulled: { readonly reference: ManifestReference; readonly kind: ImageKind } | undefined
}

/** `ggen-market info oci:REPOSITORY[:TAG|@DIGEST]` */
export async function imageInfo(
  context: CommandContext,
  text: string,
  options: StaleOption & { readonly versions?: boolean },
): Promise<void> {
  const { ref, reference } = parseImage(text)
  const demand = readDemand(options)
  const { object, lines, pulled } = await context.withClient(({ images, inventory }) =>
    reference === undefined || options.versions
      ? showRepository(images, ref, demand, options.versions === true)
      : showManifest(images, ref, reference, demand).then((shown) =>
          withReports(shown, inventory, ref, reference, demand),
        ),
  )
  const pull = pulled && pullLines(await gatewayUrl(context), ref, pulled.reference, pulled.kind)
  const [line] = Object.values(pull ?? {})
  context.output.result({ repository: repositoryName(ref), ...object, pull }, [
    ...lines,
    ...(line === undefined ? [] : [`(pull it with \`${line}\`)`]),
  ])
}

/** Adds pulls and vulnerabilities. Nodes of earlier releases know neither. */
async function withReports(
  shown: Shown,
  inventory: InventoryCalls,
  ref: RepositoryRef,
  reference: ManifestReference,
  demand: ReadDemand,
): Promise<Shown> {
  const found = await inventory.reports(ref, reference, demand).catch(undefinedOn('UNSUPPORTED'))
  if (found === undefined) return shown
  const { reports, refusal, pulls, immutableTags } = found
  const reportLines = (report: ImageReport) => [
    `${reports.length > 1 ? `${report.digest.slice(0, 19)}: ` : ''}${describeReport(report)}`,
    ...report.vulnerabilities
      .slice(0, reports.length > 1 ? 0 : ROWS_SHOWN)
      .map((each) => `  ${matchLine(each, true)}`),
    ...(reports.length === 1 && report.vulnerabilities.length > ROWS_SHOWN ? ['  (--json lists more)'] : []),
  ]
  return {
    ...shown,
    object: { ...shown.object, pulls, immutableTags, refusal: refusal || undefined, reports },
    lines: [
      ...shown.lines,
      `pulled ${counted(pulls, 'time')}`,
      ...reports.flatMap(reportLines),
      ...(refusal ? [refusal] : []),
    ],
  }
}

/** A cluster does not tell its clients the address of its gateway. Without a URL, it is that on this machine, or a placeholder. */
async function gatewayUrl(context: CommandContext): Promise<string> {
  const endpoints = context.endpoints()
  const url = endpoints.find(isUrl)
  if (url !== undefined) return (await context.logins.find([url]))?.publicUrl ?? url
  return endpoints.some(isLoopback) ? localUrl(context) : 'https://gateway.example'
}

async function showRepository(
  images: ImageCalls,
  ref: RepositoryRef,
  demand: ReadDemand,
  isAll: boolean,
): Promise<Shown> {
  const size = isAll ? PAGE_TAGS : ROWS_SHOWN
  const { repository, order, index, ...first } = await readTagPage(images, ref, { ...demand, size })
  const tags = [...first.tags]
  for (let after = first.next; isAll && after !== undefined; ) {
    const page = await readTagPage(images, ref, { ...demand, size, after })
    tags.push(...page.tags)
    after = page.next
  }
  const { details, shownTag, sizeBytes, manifests } = repository
  const nowMs = Date.now()
  const rows = tags.map(({ tag, digest, manifest, account, keyId, pushedAtMs }) => [
    tag,
    digest.slice(0, 12),
    manifest ? formatBytes(manifest.totalBytes) : '',
    formatAge(pushedAtMs, nowMs),
    account || keyId,
    manifest?.details.platforms.join(', ') ?? '',
  ])
  const rest = `the ${order === 'newest' ? 'newest' : 'first'} ${tags.length} tags; --versions lists all`
  return {
    object: {
      ...details,
      lastTag: shownTag,
      sizeBytes,
      manifests,
      tagCount: repository.tags,
      pulls: repository.pulls ?? 0,
      tags: tags.map(formatTag),
      index,
    },
    lines: [
      `${repositoryName(ref)}  ${details.kind}  ${counted(repository.tags, 'tag')}  ${formatBytes(sizeBytes)}${repository.pulls ? `  ${counted(repository.pulls, 'pull')}` : ''}`,
      ...(details.description === undefined ? [] : [details.description]),
      ...(rows.length === 0
        ? []
        : aligned([['TAG', 'DIGEST', 'SIZE', 'PUSHED', 'BY', 'PLATFORMS'], ...rows])),
      ...(!isAll && first.next !== undefined ? [`(${rest})`] : []),
    ],
    pulled:
      shownTag === undefined ? undefined : { reference: { tag: toImageTag(shownTag) }, kind: details.kind },
  }
}

async function showManifest(
  images: ImageCalls,
  ref: RepositoryRef,
  reference: ManifestReference,
  demand: ReadDemand,
): Promise<Shown> {
  const manifest = await images.describeManifest(ref, reference, demand)
  const { digest, details, mediaType, artifactType, totalBytes, tags, index } = manifest
  const [{ content }, referrers] = await Promise.all([
    images.getManifest(ref, { digest }, demand),
    images.listReferrers(ref, digest, { ...demand, limit: ROWS_SHOWN }),
  ])
  const entries = runnable(manifestContents(content)).slice(0, ROWS_SHOWN)
  const found = await describeEach(
    images,
    ref,
    entries.map((each) => each.digest),
    demand,
  )
  const parts = entries.map((each) => ({
    platform: each.platform ?? '',
    digest: formatDigest(each.digest),
    sizeBytes: found.get(each.digest)?.totalBytes,
  }))
  const about = referrers.entries.map((each) => ({
    digest: formatDigest(each.digest),
    artifactType: each.artifactType ?? each.mediaType,
  }))
  const facts = [
    ['digest', formatDigest(digest)],
    ['tags', tags.join(', ')],
    ['size', formatBytes(totalBytes)],
    ['pushed', `${formatAge(manifest.pushedAtMs, Date.now())} by ${manifest.account || manifest.keyId}`],
    ['type', details.kind === 'artifact' ? (artifactType ?? mediaType) : ''],
    ['license', details.license ?? ''],
    ['platform', parts.length === 0 ? details.platforms.join(', ') : ''],
    ...parts.map((each) => [
      'platform',
      [each.platform, each.sizeBytes === undefined ? [] : formatBytes(each.sizeBytes), each.digest]
        .flat()
        .join('  '),
    ]),
    ...about.map((each) => ['referrer', `${each.artifactType}  ${each.digest}`]),
  ]
  return {
    object: {
      ...details,
      digest: formatDigest(digest),
      mediaType,
      artifactType,
      tags,
      sizeBytes: totalBytes,
      ...formatPush(manifest),
      manifests: parts,
      referrers: about,
      index,
    },
    lines: [
      `${formatImage(ref, reference)}  ${details.kind}`,
      ...(details.description === undefined ? [] : [details.description]),
      ...aligned(facts.filter(([, value]) => value !== '')),
    ],
    pulled: { reference, kind: details.kind },
  }
}

function formatTag({ tag, digest, manifest, pulls, ...push }: DescribedTag) {
  const known = manifest && { sizeBytes: manifest.totalBytes, platforms: manifest.details.platforms }
  return { tag, digest: formatDigest(digest), ...known, ...formatPush(push), pulls }
}

function formatPush({
  keyId,
  account,
  pushedAtMs,
}: Pick<DescribedManifest, 'keyId' | 'account' | 'pushedAtMs'>) {
  return { pushedAt: new Date(pushedAtMs).toISOString(), keyId, account: account || undefined }
}
