import type { Digest } from '../model/content-hash.js'
import { undefinedOn } from '../model/error.js'
import type { ImageKind, RepositorySummary } from '../model/image.js'
import {
  formatDigest,
  formatImage,
  type ManifestReference,
  type RepositoryRef,
  repositoryName,
} from '../model/image-name.js'
import { LIMITS } from '../model/limit.js'
import type { ReadDemand } from '../model/read-demand.js'
import type { DescribedManifest, ImageCalls, ShownTag } from './calls/image-calls.js'

/** A tag with its manifest. That is absent if it was deleted meanwhile, or taken down. */
export interface DescribedTag extends ShownTag {
  readonly manifest: DescribedManifest | undefined
}

export interface TagPage {
  readonly index: number
  readonly repository: RepositorySummary
  /** Tags are stored by name. So only a repository whose tags fit into one listing is ordered by time. */
  readonly order: 'newest' | 'name'
  readonly tags: readonly DescribedTag[]
  /** The `after` of the next page. */
  readonly next: string | undefined
}

export interface TagPageOptions extends ReadDemand {
  readonly size: number
  readonly after?: string | undefined
  /** Only tags that begin with it, by name. */
  readonly prefix?: string | undefined
}

/** Reads a page of tags for people. It takes the same time in a repository of any size. @throws PACKAGE_NOT_FOUND */
export async function readTagPage(
  images: ImageCalls,
  ref: RepositoryRef,
  { size, after, prefix = '', ...demand }: TagPageOptions,
): Promise<TagPage> {
  const start = after ?? (prefix && textBefore(prefix))
  let page = await images.describeTags(ref, { ...demand, after: start, limit: size + 1 })
  const { index, historyId, repository } = page
  const later = { consistency: 'stale', minIndex: index, historyId } as const
  const isSorted = prefix === '' && repository.tags <= LIMITS.pageEntriesMax
  if (isSorted && (page.hasMore || after !== undefined)) page = await images.describeTags(ref, later)
  const all = page.entries.filter(({ tag }) => tag.startsWith(prefix))
  if (isSorted) all.sort((a, b) => b.pushedAtMs - a.pushedAtMs)
  const first = isSorted ? all.findIndex(({ tag }) => tag === after) + 1 : 0
  const shown = all.slice(first, first + size)
  const manifests = await describeEach(
    images,
    ref,
    shown.map(({ digest }) => digest),
    later,
  )
  return {
    index,
    repository,
    order: isSorted ? 'newest' : 'name',
    tags: shown.map((each) => ({ ...each, manifest: manifests.get(each.digest) })),
    next: all.length > first + size ? shown.at(-1)?.tag : undefined,
  }
}

/** Returns a text between this one and all tags before it. `~` comes after each character of a tag. */
function textBefore(text: string): string {
  return `${text.slice(0, -1)}${String.fromCharCode(text.charCodeAt(text.length - 1) - 1)}~`
}

/** Describes those of some manifests that can be read. */
export async function describeEach(
  images: ImageCalls,
  ref: RepositoryRef,
  digests: readonly Digest[],
  demand: ReadDemand,
): Promise<ReadonlyMap<Digest, DescribedManifest>> {
  const describe = (digest: Digest) =>
    images
      .describeManifest(ref, { digest }, demand)
      .catch(undefinedOn('VERSION_NOT_FOUND', 'PURGED', 'VERSION_DISTRUSTED'))
  const found = await Promise.all([...new Set(digests)].map(describe))
  return new Map(found.flatMap((each) => (each === undefined ? [] : [[each.digest, each]])))
}

/** Returns the command with which each fitting tool pulls a manifest. @param url of a gateway */
export function pullLines(
  url: string,
  ref: RepositoryRef,
  reference: ManifestReference,
  kind: ImageKind,
): Record<string, string> {
  const { host, protocol } = new URL(url)
  const image = `${host}/${formatImage(ref, reference)}`
  const flag = (text: string) => (protocol === 'http:' ? ` ${text}` : '')
  if (kind === 'artifact') return { oras: `oras pull${flag('--plain-http')} ${image}` }
  if (kind === 'image')
    return { docker: `docker pull ${image}`, podman: `podman pull${flag('--tls-verify=false')} ${image}` }
  // A tag cannot have the `+` of a version.
  const version =
    'tag' in reference
      ? ` --version ${reference.tag.replaceAll('_', '+')}`
      : `@${formatDigest(reference.digest)}`
  return { helm: `helm pull${flag('--plain-http')} oci://${host}/${repositoryName(ref)}${version}` }
}
