import { parseVersion, type Version } from '../../model/version.js'
import { badRequest } from '../gateway-error.js'
import { deprecationOf } from './deprecation.js'

/** What a client wants to change about a package. All changes come to the same address; which fields the body has tells what is meant. */
export type PackageWrite =
  | {
      readonly kind: 'publish'
      readonly version: Version
      /** In base64. */
      readonly archive: string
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

/** @throws INVALID_ARGUMENT, INVALID_VERSION */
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
  const archive = file === undefined ? undefined : textOf(fieldsOf(attachments[file], file).data)
  const [version, ...others] = Object.keys(versions)
  if (archive === undefined || version === undefined)
    throw notReadable('the body has no archive, or no version')
  if (others.length > 0) throw notReadable('the body has several versions and one archive')
  // The archive has the readme too.
  const fields: Record<string, unknown> = { ...(versions[version] as object), readme: undefined }
  return {
    kind: 'publish',
    version: parseVersion(version),
    archive,
    tag: Object.keys(tags)[0],
    manifest: JSON.stringify(fields),
    deprecated: deprecationOf(fields.deprecated),
  }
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
