import { FILE_READERS } from '../archive/file-formats.js'
import { PACKAGE_READERS } from '../archive/package-readers.js'
import { IMAGE_READERS } from '../formats/oci/archive/image-readers.js'
import { SBOM_READERS } from '../formats/oci/archive/packed-components.js'
import { BODY_READERS } from '../gateway/body-readers.js'
import { INDEX_READERS } from '../gateway/index-readers.js'
import type { ContentReader } from '../runtime/content/content-reader.js'
import { UPSTREAM_READERS } from '../upstream/upstream-readers.js'

/** The readers that a worker starts with. Each needs generators in `test/fuzz/content/reader-table.ts`. */
export const SERVED_READERS: readonly ContentReader[] = [
  BODY_READERS,
  FILE_READERS,
  IMAGE_READERS,
  INDEX_READERS,
  PACKAGE_READERS,
  SBOM_READERS,
  UPSTREAM_READERS,
].flatMap((table) => Object.values(table))
