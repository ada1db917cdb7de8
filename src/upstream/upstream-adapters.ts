import { CARGO_ADAPTER } from '../formats/cargo/upstream/cargo-adapter.js'
import { FILE_ADAPTER } from '../formats/file/upstream/file-adapter.js'
import { GO_ADAPTER } from '../formats/go/upstream/go-adapter.js'
import { MAVEN_ADAPTER } from '../formats/maven/upstream/maven-adapter.js'
import { NPM_ADAPTER } from '../formats/npm/upstream/npm-adapter.js'
import { NUGET_ADAPTER } from '../formats/nuget/upstream/nuget-adapter.js'
import { PYPI_ADAPTER } from '../formats/pypi/upstream/pypi-adapter.js'
import type { PackageManager } from '../model/format.js'
import type { UpstreamVersionId } from '../model/upstream-package.js'
import type { UpstreamAdapter } from './upstream-adapter.js'

/** How the registries of each format are asked. */
export const UPSTREAM_ADAPTERS: Readonly<Record<PackageManager, UpstreamAdapter>> = {
  npm: NPM_ADAPTER,
  cargo: CARGO_ADAPTER,
  pypi: PYPI_ADAPTER,
  file: FILE_ADAPTER,
  maven: MAVEN_ADAPTER,
  go: GO_ADAPTER,
  nuget: NUGET_ADAPTER,
}

/** Whether each file of a format has a document of its own, and that of a package lists only versions. */
export function looksUpFiles(protocol: PackageManager): boolean {
  return UPSTREAM_ADAPTERS[protocol].documentOfFile !== undefined
}

/** Returns the name of the document that has a version or a file. */
export function documentNameOf({ protocol, name, version }: UpstreamVersionId): string {
  return UPSTREAM_ADAPTERS[protocol].documentOfFile?.(name, version) ?? name
}
