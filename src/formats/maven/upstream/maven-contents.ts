import { FILE_READERS } from '../../../archive/file-formats.js'
import { readRange } from '../../../archive/zip-file.js'
import { undefinedOn } from '../../../model/error.js'
import { upstreamSender } from '../../../runtime/content/content-reader.js'
import type { CachedContents } from '../../../upstream/upstream-adapter.js'
import { dependenciesOf } from '../archive/maven-file.js'
import { inheritedLicense, readPom } from '../archive/pom.js'
import { MAVEN, splitName } from '../model/maven-format.js'
import { isDescriptor, versionOfFile } from '../model/maven-path.js'
import { baseVersionOf } from '../model/maven-versions.js'

/** Gradle writes it near the start of a POM that has a module file beside it. */
const MODULE_MARKER = 'do_not_remove: published-with-gradle-metadata'
const MARKER_BYTES_MAX = 8 * 1024

const unreadable = undefinedOn('ARCHIVE_INVALID', 'LIMIT_EXCEEDED')

/** Only a POM says anything about licenses and dependencies. */
export const MAVEN_CONTENTS: CachedContents = {
  async inspect(name, file, manifest) {
    const pom = name.endsWith('.pom') ? await readPom(name, file).catch(unreadable) : undefined
    if (pom === undefined) return {}
    const { license, description, homepage } = pom
    const requires = dependenciesOf(pom)
      .filter(({ kind }) => kind !== 'dev')
      .map((each) => [MAVEN.nativeName(each), each.originalRequirement])
    const about = { license, description, homepage, requires }
    return { license, manifest: JSON.stringify({ ...JSON.parse(manifest), ...about }) }
  },
  announcement: {
    async in(name, file) {
      if (!name.endsWith('.pom')) return undefined
      const head = await readRange(file, 0, Math.min(file.sizeBytes, MARKER_BYTES_MAX))
      return head.includes(MODULE_MARKER) ? name.replace(/pom$/, 'module') : undefined
    },
    announcerOf: (name) => (name.endsWith('.module') ? name.replace(/module$/, 'pom') : undefined),
  },
  licenseBeside: {
    // Many parents and BOMs state no license, and no build could do without them.
    isExempt: isDescriptor,
    async find({ name, version: path }, content, fetch) {
      const fetchPom = async (artifact: string, version: string) => {
        const pom = `${baseVersionOf(version)}/${splitName(artifact).artifactId}-${version}.pom`
        const file = await fetch({ name: artifact, version: pom })
        return (
          file && content.run(upstreamSender(MAVEN.id), FILE_READERS.readPom, pom, file).catch(unreadable)
        )
      }
      const [folder = '', file = ''] = path.split('/')
      const own = await fetchPom(name, versionOfFile({ folder, file }))
      return (
        own && inheritedLicense(own, (each) => fetchPom(`${each.groupId}:${each.artifactId}`, each.version))
      )
    },
  },
}
