import type { ComponentChildren } from 'preact'
import type { DescribedManifest } from '../../src/client/calls/image-calls.js'
import { pullLines } from '../../src/client/image-overview.js'
import type { Digest } from '../../src/model/content-hash.js'
import type { ImageDetails, RepositorySummary } from '../../src/model/image.js'
import {
  formatDigest,
  type ManifestReference,
  type RepositoryRef,
  repositoryName,
} from '../../src/model/image-name.js'
import { formatBytes } from '../../src/model/size.js'
import { Who } from '../pages/who.js'
import { Age, FormatLabel, Link } from '../parts.js'
import { imagePage, namespacePage, useSite } from '../site.js'
import { ToolTabs } from '../tool-tabs.js'

/** As many hex digits as docker shows. */
const DIGEST_DIGITS = 12

/** A list of repositories, one line for each. */
export function RepositoryLines({ repositories }: { readonly repositories: readonly RepositorySummary[] }) {
  return (
    <ol class="lines">
      {repositories.map(({ ref, shownTag, details, changedAtMs }) => (
        <li>
          <Link to={imagePage(ref)} class="name">
            {ref.namespace !== undefined && <span class="namespace">{ref.namespace}/</span>}
            {ownName(ref)}
          </Link>{' '}
          <FormatLabel of={details.kind} /> <span class="version">{shownTag}</span>{' '}
          <span class="soft cut">{details.description}</span>
          <Age atMs={changedAtMs} />
        </li>
      ))}
    </ol>
  )
}

function ownName({ name }: RepositoryRef): string {
  return repositoryName({ name })
}

/** The top of the page of a repository or a manifest. @param pulled what the line to pull names */
export function ImageHeader({
  of: ref,
  suffix,
  facts,
  details: { kind, description, license },
  pulled,
  children,
}: {
  readonly of: RepositoryRef
  /** What names a manifest in the repository. */
  readonly suffix?: string
  readonly facts: ComponentChildren
  readonly details: ImageDetails
  readonly pulled: ManifestReference | undefined
  readonly children?: ComponentChildren
}) {
  const { url } = useSite()
  const lines = Object.entries(pulled === undefined ? {} : pullLines(url, ref, pulled, kind))
  return (
    <header>
      <h1 class="name">
        {ref.namespace !== undefined && (
          <Link to={namespacePage(ref.namespace)} class="namespace">
            {ref.namespace}/
          </Link>
        )}
        {suffix === undefined ? ownName(ref) : <Link to={imagePage(ref)}>{ownName(ref)}</Link>}
        {suffix}
      </h1>
      <p class="facts">
        <FormatLabel of={kind} /> {facts} {license !== undefined && <span>{license}</span>}
      </p>
      {description !== undefined && <p class="lead">{description}</p>}
      {lines.length > 0 && (
        <ToolTabs lines={Object.fromEntries(lines.map(([tool, line]) => [tool, [line]]))}>
          <p class="soft">
            The <Link to="/setup?format=oci">setup page</Link> has the lines to log in.
          </p>
        </ToolTabs>
      )}
      {children}
    </header>
  )
}

export function shortDigest(digest: Digest): string {
  return digest.slice(0, DIGEST_DIGITS)
}

/** The start of a digest. It leads to the manifest if a repository is given. */
export function ShortDigest({
  of: digest,
  in: ref,
}: {
  readonly of: Digest
  readonly in?: RepositoryRef | undefined
}) {
  const code = <code title={formatDigest(digest)}>{shortDigest(digest)}</code>
  return ref === undefined ? code : <Link to={imagePage(ref, { digest })}>{code}</Link>
}

export function Pushed({ of }: { readonly of: Pick<DescribedManifest, 'account' | 'keyId' | 'pushedAtMs'> }) {
  return (
    <>
      <Age atMs={of.pushedAtMs} /> by <Who name={of.account || of.keyId} />
    </>
  )
}

export const SIZE_COLUMN = { name: 'Size', class: 'number' } as const

export function sizeOf(manifest: DescribedManifest | undefined): string {
  return manifest === undefined ? '' : formatBytes(manifest.totalBytes)
}

/** Says what a manifest is: its platforms, or else its type. */
export function contentOf(manifest: DescribedManifest | undefined): string {
  if (manifest === undefined) return 'not available'
  const { kind, platforms } = manifest.details
  return platforms.join(', ') || (kind === 'artifact' ? typeInWords(manifest) : kind)
}

const KNOWN_TYPES: readonly (readonly [RegExp, string])[] = [
  [/notary\.signature|cosign\.artifact\.sig|cosign\.simplesigning/, 'signature'],
  [/sigstore\.bundle/, 'Sigstore bundle'],
  [/spdx|cyclonedx|syft|cosign\.artifact\.sbom/, 'SBOM'],
  [/in-toto|dsse/, 'attestation'],
]

/** The pusher chose the type. Nothing checks a signature. */
export function typeInWords({
  artifactType,
  mediaType,
}: Pick<DescribedManifest, 'artifactType' | 'mediaType'>): string {
  const type = artifactType ?? mediaType
  return KNOWN_TYPES.find(([pattern]) => pattern.test(type))?.[1] ?? type
}
