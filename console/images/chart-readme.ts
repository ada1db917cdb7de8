import { CHART_LAYER_TYPE } from '../../src/formats/oci/archive/image-details.js'
import type { ParsedManifest } from '../../src/formats/oci/archive/image-manifest.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { MarketplaceError } from '../../src/model/error.js'
import type { RepositoryRef } from '../../src/model/image-name.js'
import { LIMITS } from '../../src/model/limit.js'
import type { ReadDemand } from '../../src/model/read-demand.js'
import { FILE_LIMITS } from '../files/limits.js'
import type { VersionArchive, VersionFiles } from '../files/version-files.js'
import type { Readmes } from '../readmes.js'

/** As `helm show readme` finds them, in its order. */
const README_NAMES = ['readme.md', 'readme.txt', 'readme']

/** A larger archive is not unpacked. */
export const CHART_BYTES_MAX = 32 * 1024 * 1024

const VALUES_BYTES_MAX = 128 * 1024

/** Sanitized HTML, or why there is none. `values` is the start of the chart's `values.yaml`. */
export type ChartReadme = ({ readonly html: string } | { readonly absence: string }) & {
  readonly values?: string | undefined
}

export async function readChartReadme(
  { files, readmes }: { readonly files: VersionFiles; readonly readmes: Readmes },
  caller: GatewayCaller,
  ref: RepositoryRef,
  manifest: Pick<ParsedManifest, 'layers'>,
  demand: ReadDemand,
): Promise<ChartReadme> {
  const { images } = caller.client
  const none = { absence: 'This chart has no readme.' }
  const sha256 = manifest.layers.find(({ mediaType }) => mediaType === CHART_LAYER_TYPE)?.digest
  if (sha256 === undefined) return none
  try {
    // The caches check nothing, and a manifest can name a foreign layer by any digest.
    const { sizeBytes } = await images.getBlob(ref, sha256, demand)
    if (sizeBytes > CHART_BYTES_MAX) return { absence: 'This chart is too large to show its readme.' }
    const archive: VersionArchive = {
      sha256,
      sizeBytes,
      caller,
      packing: 'tar.gz',
      read: () => images.download(ref, sha256, { demand }),
    }
    const listing = await files.listing(archive)
    const top = listing.folder('', FILE_LIMITS.folderEntriesMax)?.entries ?? []
    const [file] = README_NAMES.flatMap((wanted) =>
      top.flatMap(({ name }) => (name.toLowerCase() === wanted && listing.file(name)) || []),
    )
    const valuesFile = listing.file('values.yaml')
    const valuesBytes = valuesFile?.place === undefined ? undefined : await files.bytes(archive, valuesFile)
    const values = valuesBytes && new TextDecoder().decode(valuesBytes.subarray(0, VALUES_BYTES_MAX))
    if (file === undefined) return { ...none, values }
    if (file.place === undefined) return { absence: 'The readme of this chart is too large to show.', values }
    const read = async () =>
      new TextDecoder().decode((await files.bytes(archive, file)).subarray(0, LIMITS.readmeBytesMax))
    return { html: await readmes.html(caller, { sha256: file.sha256, repository: undefined, read }), values }
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    return { absence: `The readme cannot be shown: ${error.message}.` }
  }
}
