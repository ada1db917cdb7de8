import { childrenOf, elementAt, textAt, XmlProblem, xmlRoot, xmlText } from '../../../archive/xml-tree.js'
import type { Archetype } from '../model/archetype-catalog.js'
import type { PluginPrefix, SnapshotState } from '../model/maven-format.js'
import { isMavenVersion } from '../model/maven-versions.js'

/** What the `maven-metadata.xml` of another repository says. */
export interface ReadMetadata {
  readonly versions: readonly string[]
  readonly latest: string | undefined
  readonly release: string | undefined
  readonly plugins: readonly PluginPrefix[]
  /** Undefined unless it is that of a snapshot with builds. */
  readonly snapshot: SnapshotState | undefined
  readonly lastUpdated: string | undefined
}

/** @throws XmlProblem */
export function readMetadata(bytes: Uint8Array): ReadMetadata {
  const root = xmlRoot(xmlText(bytes).trimStart())
  if (root.name !== 'metadata') throw new XmlProblem('has no <metadata>')
  const versioning = elementAt(root, 'versioning')
  const versions = childrenOf(elementAt(versioning, 'versions'), 'version').map((each) => textAt(each) ?? '')
  const plugins = childrenOf(elementAt(root, 'plugins'), 'plugin').flatMap((each) => {
    const [prefix, artifactId] = [textAt(each, 'prefix'), textAt(each, 'artifactId')]
    return prefix === undefined || artifactId === undefined ? [] : [{ prefix, artifactId }]
  })
  const files = childrenOf(elementAt(versioning, 'snapshotVersions'), 'snapshotVersion').map((each) => ({
    classifier: textAt(each, 'classifier') ?? '',
    extension: textAt(each, 'extension') ?? '',
    value: textAt(each, 'value') ?? '',
    updated: textAt(each, 'updated'),
  }))
  const timestamp = textAt(versioning, 'snapshot', 'timestamp')
  const buildNumber = textAt(versioning, 'snapshot', 'buildNumber') ?? ''
  return {
    versions: [...new Set(versions.filter(isMavenVersion))],
    latest: textAt(versioning, 'latest'),
    release: textAt(versioning, 'release'),
    plugins,
    snapshot: timestamp === undefined ? undefined : { timestamp, buildNumber, files },
    lastUpdated: /^\d{14}$/.exec(textAt(versioning, 'lastUpdated') ?? '')?.[0],
  }
}

/** Reads an `archetype-catalog.xml`. It leaves out the repositories that entries name, so that builds ask this registry. @throws XmlProblem */
export function readCatalog(bytes: Uint8Array): Archetype[] {
  const root = xmlRoot(xmlText(bytes).trimStart())
  if (root.name !== 'archetype-catalog') throw new XmlProblem('has no <archetype-catalog>')
  return childrenOf(elementAt(root, 'archetypes'), 'archetype').flatMap((each) => {
    const [groupId, artifactId, version] = ['groupId', 'artifactId', 'version'].map((key) =>
      textAt(each, key),
    )
    if (groupId === undefined || artifactId === undefined || version === undefined) return []
    return [{ groupId, artifactId, version, description: textAt(each, 'description') }]
  })
}
