import type { StoredFile } from '../../../archive/stored-file.js'
import { childrenOf, elementAt, textAt } from '../../../archive/xml-tree.js'
import { POM_LIMITS, readXmlFile } from './pom.js'
import { licenseOf } from './pom-license.js'

/** What rules and pages need of an `ivy.xml`. */
export interface IvyDescriptor {
  readonly license: string | undefined
  readonly description: string | undefined
}

/** It has the limits of a POM. @throws ARCHIVE_INVALID, LIMIT_EXCEEDED */
export function readIvyDescriptor(name: string, file: StoredFile): Promise<IvyDescriptor> {
  return readXmlFile(name, file, 'ivy-module', (root) => {
    const info = elementAt(root, 'info')
    const licenses = childrenOf(info, 'license').map(({ attributes: { name, url } }) => ({ name, url }))
    const description = textAt(info, 'description')?.slice(0, POM_LIMITS.descriptionLengthMax)
    return { license: licenseOf(licenses), description: description?.toWellFormed() }
  })
}
