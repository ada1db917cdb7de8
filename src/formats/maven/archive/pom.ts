import type { StoredFile } from '../../../archive/stored-file.js'
import type { XmlElement } from '../../../archive/xml-tree.js'
import { childrenOf, elementAt, textAt, XmlProblem, xmlRoot, xmlText } from '../../../archive/xml-tree.js'
import { readRange } from '../../../archive/zip-file.js'
import { MarketplaceError } from '../../../model/error.js'
import { licenseOf } from './pom-license.js'

/** A byte of a POM costs several times as much as one of JSON, so only a smaller one is read on the main thread. */
const POM_BYTE_WEIGHT = 8

export const POM_LIMITS = {
  bytesMax: 4 * 1024 * 1024,
  /** Of one value, after properties have replaced their names. A longer one is cut. */
  textLengthMax: 300,
  descriptionLengthMax: 2_000,
  /** How often a property may lead to another. */
  propertyDepthMax: 5,
  /** References to properties that are followed in one POM. Further ones stay as they are written. */
  referencesMax: 10_000,
  /** Parents that are read in search of a license. */
  parentsMax: 16,
  /** No further parent is read once those before it have this size together. */
  parentsBytesMax: 2 * 1024 * 1024,
  /** Dependencies, developers or licenses that are read. */
  listEntriesMax: 400,
} as const

export interface Coordinates {
  readonly groupId: string
  readonly artifactId: string
  readonly version: string
}

export interface PomDependency extends Omit<Coordinates, 'version'> {
  /** Undefined if a parent or a BOM manages it. */
  readonly version: string | undefined
  readonly scope: string | undefined
  readonly isOptional: boolean
}

/** What a POM says by itself. A property that it does not define stays as `${name}`. */
export interface Pom {
  /** As they are written, or as those of the parent are. A build can set their properties, so those are not replaced. */
  readonly written: { readonly [Key in keyof Coordinates]: string | undefined }
  readonly sizeBytes: number
  readonly parent: Coordinates | undefined
  readonly packaging: string
  readonly description: string | undefined
  readonly homepage: string | undefined
  readonly repository: string | undefined
  readonly developers: readonly string[]
  readonly license: string | undefined
  readonly dependencies: readonly PomDependency[]
}

/** @param name of the file, for errors @throws ARCHIVE_INVALID, LIMIT_EXCEEDED */
export function readPom(name: string, file: StoredFile): Promise<Pom> {
  return readXmlFile(name, file, 'project', (project) => ({ ...pomOf(project), sizeBytes: file.sizeBytes }))
}

/** Reads a POM, or a file that has its job. @throws ARCHIVE_INVALID, LIMIT_EXCEEDED */
export async function readXmlFile<T>(
  name: string,
  file: StoredFile,
  rootName: string,
  read: (root: XmlElement) => T,
): Promise<T> {
  if (file.sizeBytes > POM_LIMITS.bytesMax)
    throw new MarketplaceError({
      reason: 'LIMIT_EXCEEDED',
      field: 'file',
      message: `${name} has ${file.sizeBytes} bytes, the limit for a POM is ${POM_LIMITS.bytesMax}`,
      help: 'move a part of it into a parent or a BOM',
    })
  file.countUnpacked?.(file.sizeBytes * POM_BYTE_WEIGHT)
  const bytes = await readRange(file, 0, file.sizeBytes)
  try {
    // Maven reads a POM with blanks before its declaration.
    const root = xmlRoot(xmlText(bytes).trimStart())
    if (root.name !== rootName) throw new XmlProblem(`has no <${rootName}>`)
    return read(root)
  } catch (cause) {
    if (!(cause instanceof XmlProblem)) throw cause
    throw new MarketplaceError({
      reason: 'ARCHIVE_INVALID',
      field: 'file',
      message: `${name} ${cause.message}`,
      help: 'deploy a POM in UTF-8, without a DOCTYPE',
      cause,
    })
  }
}

function pomOf(project: XmlElement): Omit<Pom, 'sizeBytes'> {
  const inherited = (key: string) => textAt(project, key) ?? textAt(project, 'parent', key)
  const written = {
    groupId: inherited('groupId'),
    artifactId: textAt(project, 'artifactId'),
    version: inherited('version'),
  }
  const properties = new Properties(propertiesOf(project, written))
  const text = (element: XmlElement | undefined, ...names: string[]) =>
    properties.expand(textAt(element, ...names), POM_LIMITS.textLengthMax)
  const listed = (list: string, entry: string) =>
    childrenOf(elementAt(project, list), entry).slice(0, POM_LIMITS.listEntriesMax)
  const named = (element: XmlElement | undefined) => ({
    groupId: text(element, 'groupId') ?? '',
    artifactId: text(element, 'artifactId') ?? '',
  })
  const parent = elementAt(project, 'parent')
  const description = textAt(project, 'description') ?? textAt(project, 'name')
  return {
    written,
    parent: parent && { ...named(parent), version: text(parent, 'version') ?? '' },
    packaging: text(project, 'packaging') ?? 'jar',
    description: properties.expand(description, POM_LIMITS.descriptionLengthMax),
    homepage: text(project, 'url'),
    repository: text(project, 'scm', 'url'),
    developers: listed('developers', 'developer').flatMap((each) => text(each, 'name') ?? []),
    license: licenseOf(
      listed('licenses', 'license').map((each) => ({ name: text(each, 'name'), url: text(each, 'url') })),
    ),
    dependencies: listed('dependencies', 'dependency').map((each) => ({
      ...named(each),
      version: text(each, 'version'),
      scope: text(each, 'scope'),
      isOptional: text(each, 'optional') === 'true',
    })),
  }
}

function propertiesOf(project: XmlElement, written: Pom['written']): ReadonlyMap<string, string | undefined> {
  const defined = childrenOf(elementAt(project, 'properties')).map(
    (each) => [each.name, textAt(each)] as const,
  )
  const own = Object.entries(written).flatMap(([key, value]) => [
    [`project.${key}`, value] as const,
    [`pom.${key}`, value] as const,
    [`project.parent.${key}`, textAt(project, 'parent', key)] as const,
  ])
  return new Map([...defined, ...own])
}

/** The properties of one POM. */
class Properties {
  #referencesLeft: number = POM_LIMITS.referencesMax

  constructor(private readonly values: ReadonlyMap<string, string | undefined>) {}

  /** Replaces properties, and makes one line of a text. */
  expand(text: string | undefined, lengthMax: number): string | undefined {
    if (text === undefined) return undefined
    let result = ''
    const append = (part: string, open: readonly string[]): void => {
      let from = 0
      for (const { 0: whole, 1: name = '', index } of part.matchAll(/\$\{([^${}]+)\}/g)) {
        if (this.#referencesLeft === 0) break
        this.#referencesLeft--
        result += part.slice(from, index)
        if (result.length >= lengthMax) return
        from = index + whole.length
        const isFollowed = open.length < POM_LIMITS.propertyDepthMax && !open.includes(name)
        const value = isFollowed ? this.values.get(name) : undefined
        if (value === undefined) result += whole
        else append(value.slice(0, lengthMax), [...open, name])
      }
      result += part.slice(from)
    }
    append(text.replace(/\s+/g, ' ').slice(0, lengthMax), [])
    return result.slice(0, lengthMax).replace(/\s+/g, ' ').toWellFormed()
  }
}

/** Returns the license of a POM, or that of its nearest parent with one. @param parentOf returns undefined for a POM that is missing */
export async function inheritedLicense(
  pom: Pom,
  parentOf: (parent: Coordinates) => Promise<Pom | undefined>,
): Promise<string | undefined> {
  let current: Pom | undefined = pom
  const seen = new Set<string>()
  let readBytes = 0
  while (current?.parent !== undefined && current.license === undefined) {
    const { groupId, artifactId, version } = current.parent
    const name = `${groupId}:${artifactId}:${version}`
    if (seen.has(name) || seen.size >= POM_LIMITS.parentsMax || readBytes >= POM_LIMITS.parentsBytesMax) break
    seen.add(name)
    current = await parentOf(current.parent)
    readBytes += current?.sizeBytes ?? 0
  }
  return current?.license
}
