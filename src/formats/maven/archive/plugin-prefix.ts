import type { StoredFile } from '../../../archive/stored-file.js'
import { textAt, XmlProblem, xmlRoot, xmlText } from '../../../archive/xml-tree.js'
import { ZipArchive, ZipDamage } from '../../../archive/zip-file.js'
import { POM_LIMITS } from './pom.js'

const DESCRIPTOR = 'META-INF/maven/plugin.xml'
const DIRECTORY_BYTES_MAX = 16 * 1024 * 1024

/** Returns the prefix that the jar of a Maven plugin states; undefined if it has none that can be read. */
export async function pluginPrefixIn(jar: StoredFile): Promise<string | undefined> {
  try {
    await using zip = await ZipArchive.open(jar, DIRECTORY_BYTES_MAX)
    const entry = [...zip.entries()].find(({ name }) => name === DESCRIPTOR)
    const found = entry && (await zip.unpack(entry, POM_LIMITS.bytesMax))
    const prefix = found && 'bytes' in found ? textAt(xmlRoot(xmlText(found.bytes)), 'goalPrefix') : undefined
    return /^[\w.-]{1,128}$/.test(prefix ?? '') ? prefix : undefined
  } catch (error) {
    if (error instanceof ZipDamage || error instanceof XmlProblem) return undefined
    throw error
  }
}
