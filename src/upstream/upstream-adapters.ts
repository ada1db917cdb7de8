import { CARGO_ADAPTER } from '../formats/cargo/upstream/cargo-adapter.js'
import { FILE_ADAPTER } from '../formats/file/upstream/file-adapter.js'
import { NPM_ADAPTER } from '../formats/npm/upstream/npm-adapter.js'
import { PYPI_ADAPTER } from '../formats/pypi/upstream/pypi-adapter.js'
import type { PackageManager } from '../model/format.js'
import type { UpstreamAdapter } from './upstream-adapter.js'

/** How the registries of each format are asked. */
export const UPSTREAM_ADAPTERS: Readonly<Record<PackageManager, UpstreamAdapter>> = {
  npm: NPM_ADAPTER,
  cargo: CARGO_ADAPTER,
  pypi: PYPI_ADAPTER,
  file: FILE_ADAPTER,
}
