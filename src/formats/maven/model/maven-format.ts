// Apply uses this file, so its results and texts never change.

import { MarketplaceError } from '../../../model/error.js'
import { defineFileFormat } from '../../../model/file-format.js'
import { quoted } from '../../../model/quoted.js'
import type { Archetype } from './archetype-catalog.js'
import { fromCachedName, toCachedName } from './changing-file.js'
import { versionOfFile } from './file-version.js'
import { ivyDescriptorOf } from './ivy-path.js'
import {
  baseVersionOf,
  isMavenVersion,
  MAVEN_DEPENDENCIES,
  MAVEN_RANGES,
  MAVEN_VERSIONS,
} from './maven-versions.js'
import { namesInRequest } from './path-readings.js'
import { compareMavenVersions } from './version-order.js'

const NAME_LENGTH_MAX = 200
/** The folded form has a dot before the colon. */
const NAME = /^([\w-]+(?:\.[\w-]+)*)\.?:([A-Za-z0-9][\w.+-]*)$/
const FILE_NAME = /^[A-Za-z0-9][\w.+~-]{0,254}$/

/** A package is `GROUP:ARTIFACT`, and a group is its scope: `maven:com.acme.*` covers `com.acme:web` and `com.acme.tools:cli`. */
export const MAVEN = defineFileFormat({
  id: 'maven',
  sinceClusterVersion: 5,
  noun: 'artifact',
  basePath: '/maven',
  normalize,
  canonicalName: (name) => name.replace(/\/.*/, ''),
  scopeSeparator: '.',
  groupEnd: ':',
  beginsWithDomain: true,
  keepsCase: true,
  versions: MAVEN_VERSIONS,
  ranges: MAVEN_RANGES,
  identifiedBy: 'manifest',
  isManifest: (file, version) => file.endsWith(`-${version}.pom`),
  dependencies: MAVEN_DEPENDENCIES,
  advisories: {
    ecosystem: 'Maven',
    scheme: "Maven's order",
    lowestVersion: '0-alpha',
    comparing: (version) =>
      isMavenVersion(version) ? (other) => compareMavenVersions(baseVersionOf(version), other) : undefined,
    and: ',',
  },
  downloadPath: (name, version, file) => `/${folderOf(name)}/${baseVersionOf(version)}/${file}`,
  // The builds of a snapshot have a document of their own, whose name ends with that snapshot.
  upstreamNames: /^[\w-]+(\.[\w-]+)*:[A-Za-z0-9][\w.+-]*(\/[A-Za-z0-9][\w.+~-]*-SNAPSHOT)?$/,
  namesInRequest,
  // A token with a blank has its scheme already, as in `Basic dXNlcjpwYXNz`.
  authorization: (token) => (token.includes(' ') ? token : `Bearer ${token}`),
  versionsIn: (document) => (JSON.parse(document) as UpstreamListing).files,
  files: { versionOf, containerOf: () => undefined, manifestOf },
})

/** The `maven-metadata.xml` of an upstream, as it is kept in memory. */
export interface UpstreamListing {
  /** The POM of each version, as `VERSION/FILE`. */
  readonly files: string[]
  readonly plugins: readonly PluginPrefix[]
  /** The versions that its publishers have deployed last, which need not be the highest. */
  readonly latest?: string | undefined
  readonly release?: string | undefined
  /** Only of a snapshot with builds. */
  readonly snapshot?: SnapshotState | undefined
  /** Such as `20260131120000`. */
  readonly lastUpdated: string | undefined
  /** The archetypes that `archetype-catalog.xml` lists. The listings of groups and artifacts have none. */
  readonly archetypes?: readonly Archetype[]
}

/** What the metadata of a snapshot says. */
export interface SnapshotState {
  /** These two name the build that Gradle takes all files from. */
  readonly timestamp: string
  readonly buildNumber: string
  /** Maven takes each file from here, unless it is empty. */
  readonly files: readonly SnapshotFile[]
}

/** The newest file of one kind. */
export interface SnapshotFile {
  /** Empty if it has none. */
  readonly classifier: string
  readonly extension: string
  /** The version of its build. */
  readonly value: string
  readonly updated: string | undefined
}

/** Lets people write `mvn PREFIX:GOAL`. */
export interface PluginPrefix {
  readonly prefix: string
  readonly artifactId: string
}

export function splitName(name: string): { readonly groupId: string; readonly artifactId: string } {
  const [groupId = '', artifactId = ''] = name.split(':')
  return { groupId, artifactId }
}

/** `com.acme:web` becomes `com/acme/web`. */
export function folderOf(name: string): string {
  const { groupId, artifactId } = splitName(name)
  return `${groupId.replaceAll('.', '/')}/${artifactId}`
}

export function isFileName(text: string): boolean {
  return FILE_NAME.test(text)
}

function normalize(name: string, field: string): string {
  const [, groupId, artifactId] = NAME.exec(name) ?? []
  const normal = `${groupId}:${artifactId}`
  if (groupId !== undefined && normal.length <= NAME_LENGTH_MAX) return normal
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field,
    message: `Maven name ${quoted(name)} is not valid`,
    help: `write GROUP:ARTIFACT, such as com.acme:web, with up to ${NAME_LENGTH_MAX} letters, digits and . _ -`,
  })
}

/** @param file as `VERSION/FILE`. One with `SNAPSHOT` in its name changes: see `changing-file.ts` */
function versionOf(_: string, file: string): string | undefined {
  const [version = '', name = '', ...more] = file.split('/')
  const mayChange = version.endsWith('SNAPSHOT') && name.includes('SNAPSHOT')
  return isMavenVersion(version) && isFileName(name) && more.length === 0 && !mayChange ? version : undefined
}

/** Returns the POM of the release or the build that a file belongs to, or its `ivy.xml`. Both are named as the cache names them. */
export function manifestOf(name: string, path: string): string {
  const descriptor = ivyDescriptorOf(fromCachedName(path))
  if (descriptor !== undefined) return toCachedName(descriptor)
  const [folder = '', file = ''] = path.split('/')
  return toCachedName(`${folder}/${splitName(name).artifactId}-${versionOfFile({ folder, file })}.pom`)
}
