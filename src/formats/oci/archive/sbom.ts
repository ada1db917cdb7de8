import { gunzipSync } from 'node:zlib'
import type { JsonLimits } from '../../../model/json-limits.js'
import { exceededJsonLimit } from '../../../model/json-limits.js'
import { countExpanded } from '../../../runtime/content/expansion.js'
import type { Descriptor, ParsedManifest } from './image-manifest.js'

export const SBOM_LIMITS = {
  /** As it is stored, and unpacked. */
  bytesMax: 32 * 1024 * 1024,
  depthMax: 64,
  valuesMax: 2_000_000,
  componentsMax: 50_000,
  packageUrlLengthMax: 1_024,
} as const

const SBOM_WORD = /spdx|cyclonedx/i
const ENVELOPE_TYPE = /in-toto|dsse|sigstore\.bundle/

/** Returns the layers of a manifest that say they are an SBOM, as oras, cosign and buildx attach them. */
export function sbomLayers({ layers, artifactType = '', annotations }: ParsedManifest): Descriptor[] {
  const isSbomBundle = SBOM_WORD.test(annotations['dev.sigstore.bundle.predicateType'] ?? '')
  return layers.filter((layer) => {
    const mediaType = layer.mediaType ?? ''
    if (!ENVELOPE_TYPE.test(mediaType)) return SBOM_WORD.test(mediaType) || SBOM_WORD.test(artifactType)
    const predicateType = layer.annotations['in-toto.io/predicate-type'] ?? layer.annotations.predicateType
    return predicateType === undefined ? isSbomBundle : SBOM_WORD.test(predicateType)
  })
}

export type SbomContent =
  /** Each once. */
  | { readonly packageUrls: readonly string[] }
  /** The end of a sentence, such as `is not JSON`. */
  | { readonly problem: string }

/**
 * Lists the package URLs of an SBOM: SPDX as JSON or tag-value, or CycloneDX as JSON or XML. It may be gzipped, and inside an in-toto statement,
 * a DSSE envelope and a Sigstore bundle.
 */
export function readSbom(
  stored: Uint8Array,
  limits: JsonLimits & Record<'bytesMax' | 'componentsMax' | 'packageUrlLengthMax', number>,
): SbomContent {
  type Fields = Readonly<Record<string, unknown>>
  const fieldsOf = (value: unknown) => (typeof value === 'object' && value !== null ? value : {}) as Fields
  const listOf = (value: unknown) => (Array.isArray(value) ? value.map(fieldsOf) : [])
  const urls = new Set<string>()

  /** Advisories name a Go module exactly. trivy writes its URL in lower case, and older releases of syft move its end into the subpath. */
  function withModulePath(url: string, name: unknown): string {
    const [, path, rest, subpath] = /^pkg:golang\/([^@?#]+)([^#]*)(?:#(.*))?$/.exec(url) ?? []
    if (path === undefined || typeof name !== 'string' || name.length > url.length) return url
    const isSame = [path, `${path}/${subpath}`].some((each) => each.toLowerCase() === name.toLowerCase())
    return isSame && name !== path ? `pkg:golang/${name}${rest}` : url
  }

  /** trivy names the source package beside the URL. syft puts it inside, as the qualifier `upstream`. */
  function add(given: unknown, name?: unknown, source?: string): void {
    if (typeof given !== 'string' || !given.startsWith('pkg:')) return
    if (given.length > limits.packageUrlLengthMax)
      throw new Error(`has a package URL of more than ${limits.packageUrlLengthMax} characters`)
    const url = withModulePath(given, name)
    const qualifier =
      source && `${url.includes('?') ? '&' : '?'}upstream=${encodeURIComponent(source.slice(0, 512))}`
    urls.add(qualifier && /^pkg:(deb|apk)\//.test(url) ? url + qualifier : url)
    if (urls.size > limits.componentsMax) throw new Error(`has more than ${limits.componentsMax} components`)
  }

  function parse(bytes: Uint8Array): Fields {
    const limit = exceededJsonLimit(bytes, limits)
    if (limit !== undefined) throw new Error(limit)
    try {
      return fieldsOf(JSON.parse(new TextDecoder().decode(bytes)))
    } catch {
      throw new Error('is not JSON')
    }
  }

  function unwrap(outer: Fields): Fields {
    const { payload } = fieldsOf(outer.dsseEnvelope ?? outer)
    const statement = typeof payload === 'string' ? parse(Buffer.from(payload, 'base64')) : outer
    // Older releases of cosign put the document into `Data`, and a tag-value document into a text.
    const predicate = fieldsOf(statement.predicate).Data ?? statement.predicate ?? statement
    return typeof predicate === 'string' ? { text: predicate } : fieldsOf(predicate)
  }

  function sourceIn(sourceInfo: unknown): string | undefined {
    const [, name, version] =
      /^built package from: (\S+) (\S+)/.exec(typeof sourceInfo === 'string' ? sourceInfo : '') ?? []
    return name && `${name}@${version}`
  }

  function readSpdx(document: Fields): void {
    for (const { name, externalRefs, sourceInfo } of listOf(document.packages)) {
      const source = sourceIn(sourceInfo)
      for (const { referenceType, referenceLocator } of listOf(externalRefs))
        if (referenceType === 'purl') add(referenceLocator, name, source)
    }
  }

  function readTagValue(text: string): void {
    for (const section of text.split(/^(?=PackageName:)/m)) {
      const [, name] = /^PackageName: {0,9}(\S+)/.exec(section) ?? []
      const source = sourceIn(/^PackageSourceInfo: {0,9}(.*)/m.exec(section)?.[1])
      for (const [, url] of section.matchAll(/^ExternalRef: {0,9}PACKAGE.MANAGER {1,9}purl {1,9}(\S+)/gm))
        add(url, name, source)
    }
  }

  function readCycloneDx(parent: Fields): void {
    for (const component of listOf(parent.components)) {
      const [name, epoch, version, release] = ['Name', 'Epoch', 'Version', 'Release'].map((part) => {
        const found = listOf(component.properties).find(
          (each) => each.name === `aquasecurity:trivy:Src${part}`,
        )
        return typeof found?.value === 'string' ? found.value : ''
      })
      const source = name && `${name}@${epoch && `${epoch}:`}${version}${release && `-${release}`}`
      add(component.purl, component.name, source)
      readCycloneDx(component)
    }
  }

  function readText(text: string): void {
    if (text.trimStart().startsWith('<') && text.includes('cyclonedx.org/schema/bom')) {
      if (!text.slice(-1_000).includes('</bom>')) throw new Error('ends before its </bom>')
      for (const [, url = ''] of text.matchAll(/<purl>\s{0,99}(?:<!\[CDATA\[)?([^<\s\]]+)/g))
        add(url.replaceAll('&amp;', '&'))
    } else if (/^SPDXVersion:/m.test(text)) {
      readTagValue(text)
    } else throw new Error('is neither SPDX 2 nor CycloneDX')
  }

  function unpack(): Uint8Array {
    if (stored[0] !== 0x1f || stored[1] !== 0x8b) return stored
    // Only a worker unpacks an SBOM.
    countExpanded(limits.bytesMax)
    try {
      return gunzipSync(stored, { maxOutputLength: limits.bytesMax })
    } catch {
      throw new Error(`is damaged, or unpacks to more than ${limits.bytesMax} bytes`)
    }
  }

  try {
    const bytes = unpack()
    const isJson = new TextDecoder().decode(bytes.subarray(0, 256)).trimStart().startsWith('{')
    const document = isJson ? unwrap(parse(bytes)) : { text: new TextDecoder().decode(bytes) }
    if ('spdxVersion' in document) readSpdx(document)
    else if ('bomFormat' in document) readCycloneDx(document)
    else readText(typeof document.text === 'string' ? document.text : '')
    return { packageUrls: [...urls] }
  } catch (error) {
    return { problem: (error as Error).message }
  }
}
