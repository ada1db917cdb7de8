import { FILE_FORMAT_IDS } from '../model/file-formats.js'
import type { PackageManager } from '../model/format.js'
import { FORMAT_TOOLS } from './file-formats.js'
import type { Preset } from './format-tools.js'

/** The public registries that the web UI offers, and that `upstream add` knows by their names. */
export const UPSTREAM_PRESETS: readonly (Preset & { readonly protocol: PackageManager })[] = [
  { protocol: 'npm', title: 'npmjs.org', name: 'npmjs', url: 'https://registry.npmjs.org' },
  { protocol: 'cargo', title: 'crates.io', name: 'crates-io', url: 'https://index.crates.io' },
  ...FILE_FORMAT_IDS.flatMap((protocol) =>
    (FORMAT_TOOLS[protocol].presets ?? []).map((preset) => ({ protocol, ...preset })),
  ),
]
