import { ECOSYSTEM_RULES } from '../../model/advisory.js'
import { isDistribution } from '../../model/distribution.js'
import { MarketplaceError, unlessRefused } from '../../model/error.js'
import { FORMATS, fileFormatNamed, PACKAGE_MANAGERS, type PackageManager } from '../../model/format.js'
import { type ManifestReference, namesImage, parseImage, type RepositoryRef } from '../../model/image-name.js'
import type { Component } from '../../model/package-url.js'
import { quoted } from '../../model/quoted.js'
import type { AdvisedPackage } from '../../state/policy/advisories.js'
import type { StateView } from '../../state/state-view.js'
import { isVisible } from '../policy/advisories.js'

const QUERY_LENGTH_MAX = 1_024
/** Such as `CVE-2021-44228`, `GHSA-jfh8-c2jp-5v3q` or `RHSA-2024:1234`. */
const ADVISORY_ID = /^(?:[A-Z][A-Z0-9]+-[\w:.-]+|(?:cve|ghsa)-[\w-]+)$/
const PACKAGE = /^(?:([a-z]+):)?(@?[^@\s]+)(?:@(\S+))?$/

const RANGE = /^~|[\^<>=*|,]|\.x$/
/** The formats, and the other types of package URLs that scanners write. */
const TYPES: readonly string[] = [
  ...PACKAGE_MANAGERS,
  ...'alpm apk bitnami cocoapods composer conan conda cran deb gem generic github hackage hex luarocks pub rpm swift'.split(
    ' ',
  ),
]

export type AffectedQuery =
  | { readonly kind: 'advisory'; readonly packages: readonly AdvisedPackage[] }
  | {
      readonly kind: 'image'
      readonly ref: RepositoryRef
      readonly reference?: ManifestReference | undefined
    }
  | {
      readonly kind: 'package'
      /** A format, or the type of a package URL. Absent: any. */
      readonly type: string | undefined
      readonly name: string
      readonly version: string | undefined
      /** The name as each format that it may be of spells it. */
      readonly packages: readonly { readonly format: PackageManager; readonly name: string }[]
    }

/** Reads the id of an advisory, `[FORMAT:]NAME[@VERSION]`, or an image. @throws INVALID_ARGUMENT, INVALID_NAME, ADVISORIES_MISSING */
export async function readAffectedQuery(view: StateView, typed: string): Promise<AffectedQuery> {
  const text = typed.trim()
  if (text.length > QUERY_LENGTH_MAX) throw unreadable(text)
  if (namesImage(text)) return { kind: 'image', ...parseImage(text) }
  if (ADVISORY_ID.test(text)) {
    const id = text.replace(/^[a-z]+/, (start) => start.toUpperCase())
    const packages = (await view.advisories.named(id)).filter(({ ecosystem, name }) =>
      isVisible(view, ecosystem, name),
    )
    if (packages.length === 0) throw unknownAdvisory(id)
    return { kind: 'advisory', packages }
  }
  // Build tools write the version of a Maven artifact after a colon too.
  const [, type, name, version] = PACKAGE.exec(text.replace(/^(maven:[^:@]+:[^:@]+):/, '$1@')) ?? []
  // An empty answer to a question that was not understood would read as "not affected".
  const isKnownType = type === undefined || TYPES.includes(type)
  const isBareImage = type === undefined && /\/.*:|:.*\//.test(name ?? '')
  if (name === undefined || !isKnownType || isBareImage) throw unreadable(text)
  if (RANGE.test(version ?? '')) throw notOneVersion(version ?? '')
  const formats = PACKAGE_MANAGERS.filter((format) => (type ?? format) === format)
  const packages = formats.flatMap((format) => {
    const spelled = unlessRefused(() => FORMATS[format].canonicalName(name))
    return [...new Set([name, spelled ?? name])].map((each) => ({ format, name: each }))
  })
  const hasOneSpelling = (each: (typeof packages)[number]) =>
    fileFormatNamed(each.format) === undefined
      ? each.name === name
      : each === packages.findLast(({ format }) => format === each.format)
  return { kind: 'package', type, name, version, packages: packages.filter(hasOneSpelling) }
}

/** The name of a source package also stands for the packages that are built from it. */
export function isNamedPackage(
  query: AffectedQuery & { kind: 'package' },
  { type, name, version, advised }: Component,
): boolean {
  if ((query.type ?? type) !== type) return false
  const spelled = query.packages.find(({ format }) => format === type)?.name ?? query.name
  const isOfSource =
    advised !== undefined && isDistribution(advised.ecosystem) && advised.name.endsWith(`/${query.name}`)
  if (name !== spelled && !isOfSource) return false
  if (query.version === undefined || query.version === version) return true
  if (advised === undefined) return false
  const { comparing } = ECOSYSTEM_RULES[advised.ecosystem]
  return comparing(version) !== undefined && comparing(query.version)?.(version) === 0
}

function unreadable(text: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'query',
    message: `${quoted(text)} is neither the id of an advisory nor a package`,
    help: 'write for example CVE-2021-44228, npm:lodash@4.17.20, deb:openssl or oci:acme/web:1.0',
  })
}

function notOneVersion(range: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'query',
    message: `${quoted(range)} is a range`,
    help: 'name one version, or leave it out to list all',
  })
}

/** An empty answer would read as "not affected". */
function unknownAdvisory(id: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'ADVISORIES_MISSING',
    field: 'query',
    message: `no imported advisory has the id ${quoted(id)}, so the registry cannot tell what it affects`,
    help: 'an admin can import the newest ones: ggen-market import advisories. Or ask for the package, as in npm:lodash@4.17.20',
  })
}
