import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { FileSetting } from '../../../cli/setup/file-setting.js'
import {
  ENVIRONMENT,
  foldersBelow,
  namingOthers,
  textOf,
  variablesOf,
} from '../../../cli/setup/other-settings.js'
import type { FileFormat } from '../../../cli/setup/settings-file.js'
import { editToml, readToml } from '../../../cli/setup/toml-text.js'
import type { ToolFiles, ToolPlace } from '../../../cli/setup/tool-files.js'

/** Name of the registry in `Cargo.toml`. */
export const CARGO_REGISTRY = 'ggen-market'

const TOML: FileFormat = { edit: editToml, read: readToml }

export function cargoFiles(place: ToolPlace): ToolFiles {
  const { url, project, workFolder, home, env, isForAllCrates, authority } = place
  const registry = `sparse+${url}/cargo/index/`
  const cargoHome = resolve(project, env.CARGO_HOME || join(home, '.cargo'))
  const at = ['registries', CARGO_REGISTRY] as const
  const index: FileSetting = { at: [...at, 'index'], value: registry }
  // Without a provider, cargo refuses a private registry (Cargo Book, "Registry Authentication").
  const provider: FileSetting = { at: [...at, 'credential-provider'], value: 'cargo:token', isDefault: true }
  const allCrates: FileSetting[] = isForAllCrates
    ? [{ at: ['source', 'crates-io', 'replace-with'], value: CARGO_REGISTRY }]
    : []
  const configIn = (folder: string) => cargoFile(join(folder, '.cargo'), 'config')
  const indexIn = (folder: string) => readToml(textOf(configIn(folder)), index.at)
  const before = indexIn(project)
  const lock = join(project, 'Cargo.lock')
  const isStale = before !== undefined && before !== registry && textOf(lock).includes(`source = "${before}"`)
  const needsAuthority = authority !== undefined && !env.CARGO_HTTP_CAINFO
  return {
    registry,
    project: [{ path: configIn(project), format: TOML, settings: [index, ...allCrates] }],
    // `cargo install` ignores the files of a project.
    user: [{ path: cargoFile(cargoHome, 'config'), format: TOML, settings: [provider, index] }],
    token: { path: cargoFile(cargoHome, 'credentials'), format: TOML, at: [...at, 'token'] },
    beside: [],
    otherSettings: () => [
      ...namingOthers(registry, ENVIRONMENT, 'wins', variablesOf(env, 'CARGO_REGISTRIES_GGEN_MARKET_INDEX')),
      ...foldersBelow(project, workFolder).flatMap((folder) =>
        namingOthers(registry, configIn(folder), 'wins', { [index.at.join('.')]: indexIn(folder) }),
      ),
    ],
    staleLocks: isStale ? [{ path: lock, command: 'cargo update --workspace' }] : [],
    notes: needsAuthority ? [`for a private CA, cargo needs CARGO_HTTP_CAINFO=${authority}`] : [],
  }
}

/** cargo prefers a file with the name that it had before it ended in `.toml`. */
function cargoFile(folder: string, name: string): string {
  const old = join(folder, name)
  return existsSync(old) ? old : `${old}.toml`
}
