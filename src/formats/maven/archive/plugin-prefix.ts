import type { StoredFile } from '../../../archive/stored-file.js'
import { textAt, XmlProblem, xmlRoot, xmlText } from '../../../archive/xml-tree.js'
import { ZipArchive, ZipDamage } from '../../../archive/zip-file.js'
import { splitName } from '../model/maven-format.js'
import { POM_LIMITS } from './pom.js'

const DESCRIPTOR = 'META-INF/maven/plugin.xml'
const DIRECTORY_BYTES_MAX = 16 * 1024 * 1024

/** Returns the name of the jar that has the code of a version. @param artifact `GROUP:ARTIFACT` */
export function mainJarOf(artifact: string, version: string): string {
  return `${splitName(artifact).artifactId}-${version}.jar`
}

/** Returns the prefix that the jar of a Maven plugin states; undefined if it has none that can be read. @param artifact `GROUP:ARTIFACT` */
export async function pluginPrefixIn(jar: StoredFile, artifact: string): Promise<string | undefined> {
  try {
    await using zip = await ZipArchive.open(jar, DIRECTORY_BYTES_MAX)
    const entry = [...zip.entries()].find(({ name }) => name === DESCRIPTOR)
    const found = entry && (await zip.unpack(entry, POM_LIMITS.bytesMax))
    if (found === undefined || !('bytes' in found)) return undefined
    const descriptor = xmlRoot(xmlText(found.bytes))
    // A jar that bundles its dependencies can have the descriptor of one of them.
    const coordinates = Object.entries(splitName(artifact))
    if (coordinates.some(([key, value]) => (textAt(descriptor, key) ?? value) !== value)) return undefined
    const prefix = textAt(descriptor, 'goalPrefix')
    return /^[\w.-]{1,128}$/.test(prefix ?? '') ? prefix : undefined
  } catch (error) {
    if (error instanceof ZipDamage || error instanceof XmlProblem) return undefined
    throw error
  }
}
