// A software bill of materials (ECMA-424), in JSON or XML.
import { childrenOf, elementAt, textAt, type XmlElement, xmlRoot } from '../../archive/xml-tree.js'
import { FORMATS, fileFormatNamed, PACKAGE_MANAGERS } from '../../model/format.js'
import { quietly } from '../../model/quietly.js'
import { isTable } from '../../model/table.js'
import type { ProjectLock, UsedVersion } from './lock-reader.js'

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
  const used = addresses.flatMap((purl) => quietly(() => versionAt(purl)) ?? [])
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

/** Reads `pkg:TYPE/NAMESPACE/NAME@VERSION`. @throws URIError */
function versionAt(purl: string): UsedVersion | undefined {
  const [, type, path = '', version = ''] = /^pkg:\/*([^/]+)\/([^?#]+)@([^@?#]+)/.exec(purl) ?? []
  const typeOf = (id: string) => fileFormatNamed(id)?.advisories?.purlType ?? id
  const manager = PACKAGE_MANAGERS.find((each) => typeOf(each) === type?.toLowerCase())
  const ecosystem = manager && FORMATS[manager].osvEcosystem
  if (manager === undefined || ecosystem === undefined) return undefined
  const format = fileFormatNamed(manager)
  const name = path
    .split('/')
    .map(decodeURIComponent)
    .join(format?.groupEnd ?? '/')
  return { ecosystem, name: format?.canonicalName(name) ?? name, version: decodeURIComponent(version) }
}
