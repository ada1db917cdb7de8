import { childrenOf, elementAt, textAt, XmlProblem, xmlRoot, xmlText } from '../../../archive/xml-tree.js'
import type { PluginPrefix } from '../model/maven-format.js'
import { formatBuild, isMavenVersion } from '../model/maven-versions.js'

/** What the `maven-metadata.xml` of another repository says. */
export interface ReadMetadata {
  readonly versions: readonly string[]
  readonly plugins: readonly PluginPrefix[]
  /** Of a snapshot: its newest build, and the names of the newest files. */
  readonly build: string | undefined
  readonly files: readonly string[]
  readonly lastUpdated: string | undefined
}

/** @param of what its path names @throws XmlProblem */
export function readMetadata(
  bytes: Uint8Array,
  of: { readonly artifactId: string; readonly snapshot?: string | undefined },
): ReadMetadata {
  const root = xmlRoot(xmlText(bytes).trimStart())
  if (root.name !== 'metadata') throw new XmlProblem('has no <metadata>')
  const versioning = elementAt(root, 'versioning')
  const versions = childrenOf(elementAt(versioning, 'versions'), 'version').map((each) => textAt(each) ?? '')
  const plugins = childrenOf(elementAt(root, 'plugins'), 'plugin').flatMap((each) => {
    const [prefix, artifactId] = [textAt(each, 'prefix'), textAt(each, 'artifactId')]
    return prefix === undefined || artifactId === undefined ? [] : [{ prefix, artifactId }]
  })
  const files = childrenOf(elementAt(versioning, 'snapshotVersions'), 'snapshotVersion').map((each) => {
    const stem = [of.artifactId, textAt(each, 'value'), textAt(each, 'classifier')].filter(Boolean).join('-')
    return `${stem}.${textAt(each, 'extension')}`
  })
  const timestamp = textAt(versioning, 'snapshot', 'timestamp')
  const number = Number(textAt(versioning, 'snapshot', 'buildNumber'))
  const { snapshot } = of
  return {
    versions: [...new Set(versions.filter(isMavenVersion))],
    plugins,
    build: snapshot && timestamp && formatBuild({ snapshot, timestamp, number }),
    files,
    lastUpdated: /^\d{14}$/.exec(textAt(versioning, 'lastUpdated') ?? '')?.[0],
  }
}
