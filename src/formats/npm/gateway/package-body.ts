import { badRequest } from '../../../gateway/gateway-error.js'
import type { ContentDigests } from '../../../model/metadata.js'
import { quoted } from '../../../model/quoted.js'
import { parseVersion, type Version } from '../../../model/version.js'
import { deprecationOf } from './deprecation.js'

/** What a client says about its archive, if anything. */
interface Declared {
  readonly length?: unknown
  readonly shasum?: unknown
  readonly integrity?: unknown
}

/** What a client wants to change about a package. All changes come to the same address; which fields the body has tells what is meant. */
export type PackageWrite =
  | {
      readonly kind: 'publish'
      readonly version: Version
      readonly declared: Declared
      readonly tag: string | undefined
      /** The fields of the version, as JSON. */
      readonly manifest: string
      /** A package.json can deprecate its own version. */
      readonly deprecated: string | undefined
    }
  | {
      /** The client took versions out of the list, or changed their messages. */
      readonly kind: 'versions'
      /** Every version that is to stay, without build metadata, with its deprecation. */
      readonly messages: ReadonlyMap<string, string | undefined>
      /** The revision that the client has read, if it says so. */
      readonly rev: string | undefined
    }
  | { readonly kind: 'owners'; readonly names: readonly string[] }
  | { readonly kind: 'stars' }

/** @param body without the bytes of its archive. @throws INVALID_ARGUMENT, INVALID_VERSION */
export function readPackageBody(body: unknown): PackageWrite {
  const { _attachments, versions, maintainers, users, _rev, ...rest } = fieldsOf(body, 'the body')
  const attachments = fieldsOf(_attachments ?? {}, '_attachments')
  if (Object.keys(attachments).length > 0)
    return readPublish(
      attachments,
      fieldsOf(versions, 'versions'),
      fieldsOf(rest['dist-tags'] ?? {}, 'dist-tags'),
    )
  if (versions !== undefined) {
    const messages = Object.entries(fieldsOf(versions, 'versions')).map(
      ([version, manifest]) =>
        [version.replace(/\+.*/, ''), textOf(fieldsOf(manifest, version).deprecated)] as const,
    )
    return { kind: 'versions', messages: new Map(messages), rev: textOf(_rev) }
  }
  if (maintainers !== undefined) {
    if (!Array.isArray(maintainers)) throw notReadable('maintainers is not a list')
    return {
      kind: 'owners',
      names: maintainers.map((each) => textOf(fieldsOf(each, 'maintainers').name) ?? ''),
    }
  }
  if (users !== undefined) return { kind: 'stars' }
  throw notReadable('the body has nothing that this registry can change')
}

function readPublish(
  attachments: Readonly<Record<string, unknown>>,
  versions: Readonly<Record<string, unknown>>,
  tags: Readonly<Record<string, unknown>>,
): PackageWrite {
  const names = Object.keys(attachments)
  if (names.some((name) => name.endsWith('.sigstore')))
    throw badRequest('this registry does not keep provenance statements', 'publish without --provenance')
  const file = names.find((name) => name.endsWith('.tgz'))
  const { data, length } = fieldsOf(file === undefined ? {} : attachments[file], `${file}`)
  const [version, ...others] = Object.keys(versions)
  if (typeof data !== 'string' || version === undefined)
    throw notReadable('the body has no archive, or no version')
  if (others.length > 0) throw notReadable('the body has several versions and one archive')
  // The archive has the readme too.
  const fields: Record<string, unknown> = { ...(versions[version] as object), readme: undefined }
  return {
    kind: 'publish',
    version: parseVersion(version),
    declared: { ...(fields.dist as Declared | undefined), length },
    tag: Object.keys(tags)[0],
    manifest: JSON.stringify(fields),
    deprecated: deprecationOf(fields.deprecated),
  }
}

/** @throws INVALID_ARGUMENT if the archive is not the one that the client has packed */
export function checkDeclared({ length, shasum, integrity }: Declared, digests: ContentDigests): void {
  const check = (field: string, said: string, found: string) => {
    if (said !== found)
      throw badRequest(`${field} is ${quoted(said)}, but the archive has ${found}`, 'publish it again', field)
  }
  if (typeof length === 'number') check('length', `${length}`, `${digests.sizeBytes}`)
  if (typeof shasum === 'string' && shasum !== '') check('shasum', shasum.toLowerCase(), digests.sha1)
  // Subresource Integrity §3.5: hashes, each with its algorithm and maybe options.
  for (const [said, name] of (textOf(integrity) ?? '').matchAll(/\b(sha1|sha256|sha512)-[^\s?]*/g))
    check('integrity', said, `${name}-${Buffer.from(digests[name as 'sha1'], 'hex').toString('base64')}`)
}

function fieldsOf(value: unknown, what: string): Readonly<Record<string, unknown>> {
  if (typeof value === 'object' && value !== null && !Array.isArray(value))
    return value as Readonly<Record<string, unknown>>
  throw notReadable(`${what} is not a JSON object`)
}

function textOf(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined
}

function notReadable(message: string): Error {
  return badRequest(message, 'use a current npm, pnpm, yarn or bun')
}
