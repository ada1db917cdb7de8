// A software bill of materials (ECMA-424), in JSON or XML.

import { childrenOf, elementAt, textAt, type XmlElement, xmlRoot } from '../../archive/xml-tree.js'
import { isDistribution } from '../../model/distribution.js'
import { readPackageUrl } from '../../model/package-url.js'
import { isTable } from '../../model/table.js'
import type { ProjectLock } from './lock-reader.js'

/** The second and the third are where the plugins for Maven and Gradle write it. */
export const BOM_NAMES = ['bom.json', 'target/bom.json', 'build/reports/cyclonedx/bom.json', 'bom.xml']

export function isCycloneDx(text: string): boolean {
  return /"bomFormat"\s*:\s*"CycloneDX"|<bom\s[^>]*cyclonedx\.org\/schema\/bom/.test(text)
}

/** @throws SyntaxError, XmlProblem */
export function readCycloneDx(text: string): Pick<ProjectLock, 'used' | 'leftOut'> {
  const addresses = text.trimStart().startsWith('<')
    ? inXml(xmlRoot(text.trimStart()))
    : inJson(JSON.parse(text))
  const versions = addresses.flatMap((purl) => readPackageUrl(purl)?.advised ?? [])
  const used = versions.flatMap(({ ecosystem, ...rest }) =>
    isDistribution(ecosystem) ? [] : [{ ecosystem, ...rest }],
  )
  return { used, leftOut: addresses.length - used.length }
}

/** Returns the package URL of each component, also of those inside others. It is empty for one without. */
function inJson(parent: unknown): string[] {
  const components =
    isTable(parent) && Array.isArray(parent.components) ? parent.components.filter(isTable) : []
  return components.flatMap((each) => [String(each.purl ?? ''), ...inJson(each)])
}

function inXml(parent: XmlElement): string[] {
  const components = childrenOf(elementAt(parent, 'components'), 'component')
  return components.flatMap((each) => [textAt(each, 'purl') ?? '', ...inXml(each)])
}
