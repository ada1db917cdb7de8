// Writes `maven-metadata.xml`.
import { escapedHtml } from '../../../gateway/files/escaped-html.js'
import type { Version } from '../../../model/version.js'
import { type PluginPrefix, splitName } from '../model/maven-format.js'
import { kindOfFile, versionOfFile } from '../model/maven-path.js'
import { buildOf, MAVEN_VERSIONS, SNAPSHOT } from '../model/maven-versions.js'

/** An element with a text, or with other elements. One without content is left out. */
type Element = readonly [name: string, content: string | undefined | readonly Element[]]

/** The versions of an artifact. */
export interface ArtifactListing {
  /** `GROUP:ARTIFACT` */
  readonly name: string
  /** As their folders are named, in any order. */
  readonly versions: readonly string[]
  /** Such as `20260131120000`. */
  readonly lastUpdated: string | undefined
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

function elementsOf({ name, versions: all, lastUpdated }: ArtifactListing): Element[] {
  const versions = [...new Set(all as readonly Version[])].sort(MAVEN_VERSIONS.compare)
  const versioning: Element[] = [
    ['latest', versions.at(-1)],
    ['release', versions.findLast((version) => !version.endsWith(SNAPSHOT))],
    ['versions', versions.map((version) => ['version', version])],
    ['lastUpdated', lastUpdated],
  ]
  return [...Object.entries(splitName(name)), ['versioning', versioning]]
}

/** The newest files of a snapshot. */
export interface SnapshotListing {
  readonly name: string
  /** Such as `1.0-SNAPSHOT`. */
  readonly folder: string
  /** The version of the build that Gradle takes all files from. */
  readonly build: string
  /** Maven takes each file from here. Of two of one kind, the later one counts. */
  readonly files: readonly string[]
}

export function snapshotMetadata({ name, folder, build, files }: SnapshotListing): string {
  const coordinates = splitName(name)
  const timeOf = (version: string) => buildOf(version)?.timestamp.replace('.', '')
  const newest = new Map<string, Element>()
  for (const file of files) {
    const version = versionOfFile({ folder, file })
    const kind = kindOfFile(coordinates.artifactId, version, file)
    if (kind === undefined) continue
    const content: Element[] = [...Object.entries(kind), ['value', version], ['updated', timeOf(version)]]
    newest.set(JSON.stringify(kind), ['snapshotVersion', content])
  }
  const { timestamp, number } = buildOf(build) ?? {}
  const snapshot: Element[] = [
    ['timestamp', timestamp],
    ['buildNumber', number?.toString()],
  ]
  const versioning: Element[] = [
    ['snapshot', snapshot],
    ['lastUpdated', timeOf(build)],
    ['snapshotVersions', [...newest.values()]],
  ]
  return documentOf([...Object.entries(coordinates), ['version', folder], ['versioning', versioning]])
}

/** Formats a time as metadata has it: `20260131120000`. */
export function formatUpdated(ms: number): string {
  return new Date(ms).toISOString().replace(/\D/g, '').slice(0, 14)
}

function documentOf(elements: readonly Element[]): string {
  const lines = elements.flatMap((element) => linesOf(element, '  '))
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<metadata modelVersion="1.1.0">',
    ...lines,
    '</metadata>',
    '',
  ].join('\n')
}

function linesOf([name, content]: Element, indent: string): string[] {
  if (content === undefined || content.length === 0) return []
  if (typeof content === 'string') return [`${indent}<${name}>${escapedHtml(content)}</${name}>`]
  const inner = content.flatMap((element) => linesOf(element, `${indent}  `))
  return [`${indent}<${name}>`, ...inner, `${indent}</${name}>`]
}
