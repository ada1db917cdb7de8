import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { FileSetting } from '../../../cli/setup/file-setting.js'
import { isSameAddress, textOf } from '../../../cli/setup/other-settings.js'
import type { FileFormat, SettingsFile } from '../../../cli/setup/settings-file.js'
import type { Tool, ToolFiles, ToolPlace } from '../../../cli/setup/tool-files.js'
import { editYaml, readYaml } from '../../../cli/setup/yaml-text.js'
import { quietly } from '../../../model/quietly.js'
import { staleNpmLocks } from './npm-locks.js'
import {
  npmPasswordConflict,
  otherNpmSettings,
  otherYarnSettings,
  userNpmrc,
  yarnPasswordConflict,
} from './npm-settings.js'
import { editNpmrc, readNpmrc } from './npmrc.js'

const NPMRC: FileFormat = { edit: editNpmrc, read: (text, [key]) => readNpmrc(text, key) }
const YAML: FileFormat = { edit: editYaml, read: readYaml }

export function npmFiles(tool: Tool, place: ToolPlace): ToolFiles {
  const { url, scope, project, isOldPnpm } = place
  const registry = `${url}/npm/`
  const key = scope === undefined ? 'registry' : `${scope}:registry`
  const address = registry.replace(/^https?:/, '')
  // Otherwise yarn 1 reads packages without a scope without the token. npm warns of this key, so only projects of yarn 1 get it.
  const alwaysAuth: FileSetting[] = tool === 'yarn1' ? [{ at: [`${address}:always-auth`], value: true }] : []
  const path = join(project, '.npmrc')
  const isMoved = !isSameAddress(readNpmrc(textOf(path), key) ?? '', registry)
  const npmrc = {
    path,
    conflict: isMoved ? npmPasswordConflict(tool, place) : undefined,
    format: NPMRC,
    settings: [{ at: [key], value: registry }, ...alwaysAuth],
  } satisfies SettingsFile
  // Otherwise pnpm installs no version that is younger than a day.
  const age: FileSetting =
    scope === undefined
      ? { at: ['minimumReleaseAge'], value: 0, isDefault: true }
      : { at: ['minimumReleaseAgeExclude'], value: `${scope}/*`, isEntry: true }
  const workspace = { path: join(project, 'pnpm-workspace.yaml'), format: YAML, settings: [age] }
  return {
    registry,
    project: tool === 'pnpm' && !isOldPnpm ? [npmrc, workspace] : [npmrc],
    user: [],
    token: {
      path: userNpmrc(place),
      format: NPMRC,
      at: [`${address}:_authToken`],
    },
    beside: [],
    otherSettings: () => otherNpmSettings(tool, place, registry),
    staleLocks: staleNpmLocks(tool, place, otherNpmSettings(tool, place, registry)),
    notes: aboutAuthority(place, tool),
  }
}

export function yarnFiles(place: ToolPlace): ToolFiles {
  const { url, scope, project, home } = place
  const registry = `${url}/npm`
  const { protocol, hostname } = new URL(url)
  const settings: FileSetting[] =
    scope === undefined
      ? [
          { at: ['npmRegistryServer'], value: registry },
          // Otherwise yarn installs no version that is younger than a day.
          { at: ['npmMinimalAgeGate'], value: 0, isDefault: true },
        ]
      : [
          { at: ['npmScopes', scope.slice(1), 'npmRegistryServer'], value: registry },
          { at: ['npmPreapprovedPackages'], value: `${scope}/*`, isEntry: true },
        ]
  if (protocol === 'http:') settings.push({ at: ['unsafeHttpWhitelist'], value: hostname, isEntry: true })
  const path = join(project, '.yarnrc.yml')
  const isMoved = !isSameAddress(String(readYaml(textOf(path), settings[0]?.at ?? [])), registry)
  const conflict = isMoved ? yarnPasswordConflict(place) : undefined
  return {
    registry,
    project: [{ path, format: YAML, settings, conflict }],
    user: [],
    token: {
      path: join(home, '.yarnrc.yml'),
      format: YAML,
      at: ['npmRegistries', registry, 'npmAuthToken'],
    },
    // Otherwise yarn reads packages without a scope without the token, which a private registry refuses.
    beside: [{ at: ['npmRegistries', registry, 'npmAlwaysAuth'], value: true }],
    otherSettings: () => otherYarnSettings(place, registry),
    staleLocks: staleNpmLocks('yarn', place, otherYarnSettings(place, registry)),
    notes: aboutAuthority(place, 'yarn'),
  }
}

/** A CA in the tools' own settings would replace the public ones, for all registries. */
function aboutAuthority({ authority, env }: ToolPlace, tool: Tool): string[] {
  if (authority === undefined || env.NODE_EXTRA_CA_CERTS) return []
  return [`for a private CA, ${tool} needs NODE_EXTRA_CA_CERTS=${authority}`]
}

export function npmWorkspaceMembers(manifest: string, folder: string): string[] | undefined {
  const ofPnpm = join(folder, 'pnpm-workspace.yaml')
  const { workspaces } = Object(quietly(() => JSON.parse(manifest.replace(/^\ufeff/, ''))))
  if (workspaces === undefined && !existsSync(ofPnpm)) return undefined
  const lists = [workspaces?.packages ?? workspaces, readYaml(textOf(ofPnpm), ['packages'])]
  return lists.flat().filter((each) => typeof each === 'string')
}
