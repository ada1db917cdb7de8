import type { StoredFile } from '../../../archive/stored-file.js'
import { readRange } from '../../../archive/zip-file.js'
import { undefinedOn } from '../../../model/error.js'
import type { CachedContents } from '../../../upstream/upstream-adapter.js'
import { dependenciesOf } from '../archive/maven-file.js'
import { inheritedLicense, type Pom, readPom } from '../archive/pom.js'
import { MAVEN, splitName } from '../model/maven-format.js'
import { isDescriptor, versionOfFile } from '../model/maven-path.js'
import { baseVersionOf } from '../model/maven-versions.js'

/** Gradle writes it near the start of a POM that has a module file beside it. */
const MODULE_MARKER = 'do_not_remove: published-with-gradle-metadata'
const MARKER_BYTES_MAX = 8 * 1024

/** Only a POM says anything about licenses and dependencies. */
export const MAVEN_CONTENTS: CachedContents = {
  async inspect(name, file, manifest) {
    const pom = name.endsWith('.pom') ? await pomIn(name, file) : undefined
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
    async find({ name, version: path }, fetch) {
      const fetchPom = async (artifact: string, version: string) => {
        const pom = `${baseVersionOf(version)}/${splitName(artifact).artifactId}-${version}.pom`
        const file = await fetch({ name: artifact, version: pom })
        return file && pomIn(pom, file)
      }
      const [folder = '', file = ''] = path.split('/')
      const own = await fetchPom(name, versionOfFile({ folder, file }))
      return (
        own && inheritedLicense(own, (each) => fetchPom(`${each.groupId}:${each.artifactId}`, each.version))
      )
    },
  },
}

function pomIn(name: string, file: StoredFile): Promise<Pom | undefined> {
  return readPom(name, file).catch(undefinedOn('ARCHIVE_INVALID', 'LIMIT_EXCEEDED'))
}
