import { unpackedText } from '../../../runtime/content/expansion.js'
import { jsonDocument } from '../../../upstream/document-text.js'

/**
 * Returns the document of an npm package with only the fields that the first releases passed on, for callers that accept no large answers.
 * @param document compressed with gzip, as the result is
 */
export function reduceNpmDocument(document: Uint8Array): Uint8Array {
  type Fields = Readonly<Record<string, unknown>>
  const pick = (from: unknown, names: RegExp) =>
    Object.fromEntries(Object.entries(from as Fields).filter(([name]) => names.test(name)))
  const ofVersion =
    /^(name|version|(optional|peer|bundled?)?[dD]ependencies|peerDependenciesMeta|bin|directories|engines|os|cpu|libc|deprecated|_hasShrinkwrap|hasInstallScript|description|funding|license)$/
  const given = JSON.parse(unpackedText(document))
  const versions = Object.entries<Fields>(given.versions).map(([version, manifest]) => {
    const scripts = pick(Object(manifest.scripts), /^(pre|post)?install$/)
    const dist = pick(manifest.dist, /^(integrity|shasum|fileCount|unpackedSize|signatures)$/)
    const installs = Object.keys(scripts).length > 0
    return [version, { ...pick(manifest, ofVersion), ...(installs && { hasInstallScript: true }), dist }]
  })
  const reduced = { ...given, users: undefined, versions: Object.fromEntries(versions) }
  return jsonDocument(reduced)
}
