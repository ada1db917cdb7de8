import type { ImageDetails, ImageKind } from '../../../model/image.js'
import { quietly } from '../../../model/quietly.js'
import { startOfText } from '../../../model/quoted.js'
import { type Descriptor, type ParsedManifest, platformOf } from './image-manifest.js'

export const CHART_CONFIG_TYPE = 'application/vnd.cncf.helm.config.v1+json'
export const CHART_LAYER_TYPE = 'application/vnd.cncf.helm.chart.content.v1.tar+gzip'
const IMAGE_CONFIG_TYPES: readonly (string | undefined)[] = [
  'application/vnd.oci.image.config.v1+json',
  'application/vnd.docker.container.image.v1+json',
]

/** Longer texts and lists are cut. */
export const DETAIL_LIMITS = {
  descriptionLengthMax: 1_000,
  /** Of a platform, a keyword and a license. */
  wordLengthMax: 100,
  platformsMax: 32,
  keywordsMax: 32,
} as const

/** Build tools give it to the attestations in an index. */
const NO_PLATFORM = 'unknown/unknown'

/** For a manifest that could not be read. */
export const NO_DETAILS: ImageDetails = {
  kind: 'artifact',
  platforms: [],
  keywords: [],
  description: undefined,
  license: undefined,
}

export function kindOf(artifactType: string | undefined): ImageKind {
  if (artifactType === CHART_CONFIG_TYPE) return 'chart'
  return IMAGE_CONFIG_TYPES.includes(artifactType) ? 'image' : 'artifact'
}

/** Returns the entries of an index that can run somewhere. */
export function runnable({ manifests }: Pick<ParsedManifest, 'manifests'>): Descriptor[] {
  return manifests.filter(({ platform }) => platform !== undefined && platform !== NO_PLATFORM)
}

/**
 * Reads the details of a manifest. Its annotations come before the labels of its config. No content is refused.
 * @param inner the bytes of its config, or for an index the details of its first image
 */
export function detailsOf(manifest: ParsedManifest, inner?: Uint8Array | ImageDetails): ImageDetails {
  const [config, first] = inner instanceof Uint8Array ? [parsed(inner)] : [undefined, inner]
  const isIndex = manifest.config === undefined && manifest.artifactType === undefined
  const entries = runnable(manifest).map(({ platform }) => platform)
  const kind = isIndex
    ? (first?.kind ?? (entries.length > 0 ? 'image' : 'artifact'))
    : kindOf(manifest.artifactType)
  const chart = kind === 'chart' ? config : undefined
  const labels = at(at(config, 'config'), 'Labels')
  const stated = (name: string) =>
    [manifest.annotations, labels].map((each) => at(each, `org.opencontainers.image.${name}`))
  const { descriptionLengthMax, wordLengthMax, platformsMax, keywordsMax } = DETAIL_LIMITS
  const descriptions = [...stated('description'), at(chart, 'description'), first?.description]
  const keywords = at(chart, 'keywords') ?? first?.keywords
  const own = kind === 'image' ? platformOf(config) : undefined
  return {
    kind,
    platforms: textsIn([own === NO_PLATFORM || own, ...entries], wordLengthMax).slice(0, platformsMax),
    description: textsIn(descriptions, descriptionLengthMax)[0],
    keywords: textsIn(Array.isArray(keywords) ? keywords : [], wordLengthMax).slice(0, keywordsMax),
    license: textsIn([...stated('licenses'), first?.license], wordLengthMax)[0],
  }
}

/** Returns when an image was built, or 0. Of annotation and config the later counts: one may be inherited, or fixed for reproducible builds. */
export function createdAtMsOf(manifest: Pick<ParsedManifest, 'annotations'>, config?: Uint8Array): number {
  const stated = [
    at(manifest.annotations, 'org.opencontainers.image.created'),
    at(config && parsed(config), 'created'),
  ]
  const times = stated.filter((each) => typeof each === 'string').map((text) => Date.parse(text))
  return Math.max(0, ...times.filter(Number.isFinite))
}

function parsed(bytes: Uint8Array): unknown {
  return quietly(() => JSON.parse(new TextDecoder().decode(bytes)))
}

function at(value: unknown, name: string): unknown {
  return (value as Readonly<Record<string, unknown>> | null | undefined)?.[name]
}

/** Each text once. They are copied, because a slice would keep its whole manifest in memory. */
function textsIn(values: readonly unknown[], lengthMax: number): string[] {
  const texts = values.flatMap(
    (each) => (typeof each === 'string' && startOfText(each.trim(), lengthMax)) || [],
  )
  return [...new Set(texts)].map((text) => Buffer.from(text).toString())
}
