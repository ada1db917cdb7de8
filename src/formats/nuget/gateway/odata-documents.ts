// The documents of protocol 2, in Atom: https://www.odata.org/documentation/odata-version-2-0/atom-format/. `base` is the address of the feed, up to `/v3`.
import { type Document, renderedDocument } from '../../../gateway/document.js'
import { escapedHtml } from '../../../gateway/files/escaped-html.js'
import { contentPath } from '../model/nuget-format.js'
import { ODATA_TYPES, type ODataEntry } from './odata-entries.js'

export const XML_TYPE = 'application/xml; charset=utf-8'
const ATOM_TYPE = 'application/atom+xml; charset=utf-8'

const DECLARATION = '<?xml version="1.0" encoding="utf-8"?>\n'
const ATOM = 'http://www.w3.org/2005/Atom'
const DATA = 'http://schemas.microsoft.com/ado/2007/08/dataservices'
const NAMESPACES = `xmlns="${ATOM}" xmlns:d="${DATA}" xmlns:m="${DATA}/metadata"`
const SCHEMA = 'NuGetGallery.OData'
const ENTITY = 'V2FeedPackage'

/** XML cannot have these, not even escaped. */
const FORBIDDEN = /[^\t\n\r\x20-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu

export const SERVICE_DOCUMENT = `${DECLARATION}<service xmlns="http://www.w3.org/2007/app" xmlns:atom="${ATOM}"><workspace><atom:title>Default</atom:title><collection href="Packages"><atom:title>Packages</atom:title></collection></workspace></service>`

/** Clients look here for the function `Search` and the property `IsAbsoluteLatestVersion` before they use them. */
export const METADATA_DOCUMENT = [
  `${DECLARATION}<edmx:Edmx Version="1.0" xmlns:edmx="http://schemas.microsoft.com/ado/2007/06/edmx">`,
  `<edmx:DataServices xmlns:m="${DATA}/metadata" m:DataServiceVersion="2.0">`,
  `<Schema Namespace="${SCHEMA}" xmlns="http://schemas.microsoft.com/ado/2006/04/edm">`,
  `<EntityType Name="${ENTITY}" m:HasStream="true"><Key><PropertyRef Name="Id"/><PropertyRef Name="Version"/></Key>`,
  ...Object.entries(ODATA_TYPES).map(([name, type]) => `<Property Name="${name}" Type="Edm.${type}"/>`),
  '</EntityType><EntityContainer Name="Feed" m:IsDefaultEntityContainer="true">',
  `<EntitySet Name="Packages" EntityType="${SCHEMA}.${ENTITY}"/>`,
  functionOf('Search', { searchTerm: 'String', targetFramework: 'String', includePrerelease: 'Boolean' }),
  functionOf('FindPackagesById', { id: 'String' }),
  '</EntityContainer></Schema></edmx:DataServices></edmx:Edmx>',
].join('\n')

function functionOf(name: string, parameters: Readonly<Record<string, string>>): string {
  const list = Object.entries(parameters).map(
    ([each, type]) => `<Parameter Name="${each}" Type="Edm.${type}"/>`,
  )
  return `<FunctionImport Name="${name}" ReturnType="Collection(${SCHEMA}.${ENTITY})" EntitySet="Packages" m:HttpMethod="GET">${list.join('')}</FunctionImport>`
}

export interface ODataPage {
  readonly entries: readonly ODataEntry[]
  /** Of all pages, if the request asks for it. */
  readonly count?: number | undefined
  readonly nextUrl?: string | undefined
}

export function renderODataFeed(base: string, { entries, count, nextUrl }: ODataPage): Document {
  const lines = [
    `${DECLARATION}<feed xml:base="${escaped(base)}/odata/" ${NAMESPACES}>`,
    `<id>${escaped(base)}/odata/Packages</id><title type="text">Packages</title>`,
    ...(count === undefined ? [] : [`<m:count>${count}</m:count>`]),
    ...entries.map((entry) => `<entry>${entryContent(base, entry)}</entry>`),
    ...(nextUrl === undefined ? [] : [`<link rel="next" href="${escaped(nextUrl)}"/>`]),
    '</feed>',
  ]
  return renderedDocument(ATOM_TYPE, lines.join('\n'))
}

export function renderODataEntry(base: string, entry: ODataEntry): Document {
  const start = `<entry xml:base="${escaped(base)}/odata/" ${NAMESPACES}>`
  return renderedDocument(ATOM_TYPE, `${DECLARATION}${start}${entryContent(base, entry)}</entry>`)
}

function entryContent(base: string, entry: ODataEntry): string {
  const url = `${base}/odata/Packages(Id='${entry.Id}',Version='${entry.Version}')`
  const download = `${base}/content/${contentPath(String(entry.Id), String(entry.Version))}`
  const properties = Object.entries(ODATA_TYPES).map(([name, type]) => {
    const value = entry[name as keyof ODataEntry]
    if (value === null) return `<d:${name} m:null="true"/>`
    return `<d:${name}${type === 'String' ? '' : ` m:type="Edm.${type}"`}>${escaped(value)}</d:${name}>`
  })
  return [
    `<id>${escaped(url)}</id>`,
    `<category term="${SCHEMA}.${ENTITY}" scheme="${DATA}/scheme"/>`,
    `<link rel="edit" href="${escaped(url)}"/>`,
    `<title type="text">${escaped(entry.Id)}</title>`,
    `<summary type="text">${escaped(entry.Summary)}</summary>`,
    `<updated>${escaped(entry.LastUpdated)}</updated>`,
    `<author><name>${escaped(entry.Authors)}</name></author>`,
    `<content type="application/zip" src="${escaped(download)}"/>`,
    `<m:properties>${properties.join('')}</m:properties>`,
  ].join('')
}

function escaped(value: ODataEntry[keyof ODataEntry]): string {
  return escapedHtml(String(value).replace(FORBIDDEN, ''))
}
