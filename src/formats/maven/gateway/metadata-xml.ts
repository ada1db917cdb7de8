// Writes `maven-metadata.xml` and `archetype-catalog.xml`.

import { escapedHtml } from '../../../gateway/files/escaped-html.js'
import type { Archetype } from '../model/archetype-catalog.js'
import type { SnapshotState } from '../model/maven-format.js'
import { type PluginPrefix, splitName } from '../model/maven-format.js'
import { sortedMavenVersions } from '../model/maven-versions.js'
import type { NewestVersions } from '../model/newest-versions.js'

/** An element with a text, or with other elements. One without content is left out. */
type Element = readonly [name: string, content: string | undefined | readonly Element[]]

/** The versions of an artifact. */
export interface ArtifactListing extends NewestVersions {
  /** `GROUP:ARTIFACT` */
  readonly name: string
  /** As their folders are named, in any order. */
  readonly versions: readonly string[]
}

/** Returns the metadata of a folder, which may be that of an artifact, of a group with plugins, or of both. */
export function folderMetadata(
  artifact: ArtifactListing | undefined,
  plugins: readonly PluginPrefix[],
): string {
  const entries = plugins.map(
    ({ prefix, artifactId }): Element => [
      'plugin',
      [
        ['prefix', prefix],
        ['artifactId', artifactId],
      ],
    ],
  )
  return documentOf([...(artifact === undefined ? [] : elementsOf(artifact)), ['plugins', entries]])
}

function elementsOf({ name, versions: all, latest, release, lastUpdated }: ArtifactListing): Element[] {
  const versions = sortedMavenVersions(new Set(all))
  const versioning: Element[] = [
    ['latest', latest],
    ['release', release],
    ['versions', versions.map((version) => ['version', version])],
    ['lastUpdated', lastUpdated],
  ]
  return [...Object.entries(splitName(name)), ['versioning', versioning]]
}

/** @param folder such as `1.0-SNAPSHOT` */
export function snapshotMetadata(
  name: string,
  folder: string,
  state: SnapshotState,
  lastUpdated: string | undefined,
): string {
  const { timestamp, buildNumber, files } = state
  const versioning: Element[] = [
    ['snapshot', Object.entries({ timestamp, buildNumber })],
    ['lastUpdated', lastUpdated],
    ['snapshotVersions', files.map((file) => ['snapshotVersion', Object.entries(file)])],
  ]
  return documentOf([...Object.entries(splitName(name)), ['version', folder], ['versioning', versioning]])
}

export function catalogXml(archetypes: readonly Archetype[]): string {
  const entries = archetypes.map((each): Element => ['archetype', Object.entries(each)])
  return documentOf([['archetypes', entries]], 'archetype-catalog', '')
}

/** Formats a time as metadata has it: `20260131120000`. */
export function formatUpdated(ms: number): string {
  return new Date(ms).toISOString().replace(/\D/g, '').slice(0, 14)
}

function documentOf(
  elements: readonly Element[],
  root = 'metadata',
  attributes = ' modelVersion="1.1.0"',
): string {
  const lines = elements.flatMap((element) => linesOf(element, '  '))
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<${root}${attributes}>`,
    ...lines,
    `</${root}>`,
    '',
  ].join('\n')
}

function linesOf([name, content]: Element, indent: string): string[] {
  if (content === undefined || content.length === 0) return []
  if (typeof content === 'string') return [`${indent}<${name}>${escapedHtml(content)}</${name}>`]
  const inner = content.flatMap((element) => linesOf(element, `${indent}  `))
  return [`${indent}<${name}>`, ...inner, `${indent}</${name}>`]
}
