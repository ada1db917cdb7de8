import { mkdir } from 'node:fs/promises'
import { dirname } from 'node:path'
import { MarketplaceError } from '../model/error.js'
import { CLIENT_SOURCES, type ClientSources, readClientSetting, splitEndpoints } from './endpoints.js'
import { editFile, linesOf, type SettingsFile } from './setup/settings-file.js'
import { editToml, readToml } from './setup/toml-text.js'
import { noHome, userConfigFile } from './user-folder.js'

/** What {@link setDefaultRegistry} has changed. */
export interface DefaultRegistry {
  /** The user's settings file. */
  readonly path: string
  readonly endpoints: readonly string[]
  /** What commands used before. Undefined: the registry in the user's folder. */
  readonly before: readonly string[] | undefined
  /** A variable or the file of a project that names another registry, and wins over the user's file. */
  readonly override: { readonly source: string; readonly endpoints: readonly string[] } | undefined
}

/**
 * Makes later commands use this registry: sets `client.endpoints` in the user's settings file. The rest of the file stays as it is.
 * @param ca also sets `client.ca`: an absolute path, `system` or `off`
 * @throws CONFIG_INVALID if the user has no folder, or the file cannot be edited safely
 */
export async function setDefaultRegistry(
  { env, workFolder }: Pick<ClientSources, 'env' | 'workFolder'>,
  endpoints: readonly string[],
  ca?: string,
): Promise<DefaultRegistry> {
  const path = userConfigFile(env)
  if (path === undefined) throw noHome()
  const found = readClientSetting('client.endpoints', { env, workFolder, configFile: undefined })
  const used = splitEndpoints(found?.value ?? '')
  const file: SettingsFile = {
    path,
    format: { edit: editToml, read: readToml },
    settings: [
      ...(ca === undefined ? [] : [{ at: ['client', 'ca'], value: ca } as const]),
      { at: ['client', 'endpoints'], value: endpoints.join(',') },
    ],
  }
  await mkdir(dirname(path), { recursive: true, mode: 0o700 })
  if ((await editFile(file)).outcome === 'refused')
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field: path,
      message: `${path} cannot be edited without changing something else`,
      help: `set it there yourself, or set ${CLIENT_SOURCES['client.endpoints'].variable}: ${linesOf(file).join(' ')}`,
    })
  const wins = found !== undefined && found.source.name !== path && used.join() !== endpoints.join()
  return {
    path,
    endpoints,
    before: used.length === 0 ? undefined : used,
    override: wins ? { source: found.source.name, endpoints: used } : undefined,
  }
}

/** Tells the user which registry commands use now. Returns no line if that is the same as before. */
export function defaultRegistryLines({ path, endpoints, before, override }: DefaultRegistry): string[] {
  const now = endpoints.join(', ')
  if (override !== undefined)
    return [
      `${now} is now your default registry (${path}), but here ${override.source} overrides it with ${override.endpoints.join(', ') || 'none'}`,
    ]
  if (before?.join() === endpoints.join()) return []
  const old = before?.join(', ') ?? 'the registry in your home folder, which --local still selects'
  return [`commands now use ${now} (${path}) instead of ${old}`]
}
