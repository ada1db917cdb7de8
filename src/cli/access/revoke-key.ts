import { Option } from 'commander'
import { displayId } from '../../access/display-name.js'
import type { RevocationPreview } from '../../client/calls/access-answers.js'
import { counted } from '../../model/count.js'
import { MarketplaceError } from '../../model/error.js'
import type { KeyId } from '../../model/metadata.js'
import { formatPackageId } from '../../model/package-id.js'
import type { CommandContext } from '../command-context.js'
import { isKeyId } from '../public-key-argument.js'
import { formatRoles } from './format-role.js'
import { parseSince } from './until.js'

/** Versions that the list names. `--json` has up to 1000. */
const VERSIONS_SHOWN = 20

export interface RevokeOptions {
  readonly compromisedSince?: string
  readonly yes?: boolean
}

export function compromisedOption(): Option {
  return new Option(
    '--compromised-since <time>',
    'Also distrust what it signed since then: a day such as 2026-12-01, or a time such as 2026-12-01T14:30:00Z',
  )
}

/** Shows what ends with a key or token, asks, and then ends it. */
export async function revokeKey(context: CommandContext, id: string, options: RevokeOptions): Promise<void> {
  const keyId = toKeyId(id)
  const nowMs = Date.now()
  const { compromisedSince: since } = options
  const compromisedSinceMs = since === undefined ? undefined : parseSince(since, '--compromised-since', nowMs)
  const { signer } = await context.signingKey(undefined, { make: false })
  await context.withCluster(async ({ access }) => {
    const found = await access.previewRevocation(keyId, compromisedSinceMs ?? nowMs)
    if (!found.known) throw unknownKey(keyId)
    const distrusted = compromisedSinceMs === undefined ? undefined : found
    if (!context.output.json && distrusted !== undefined)
      for (const line of await formatPreview(distrusted)) context.output.note(line)
    if (options.yes !== true && (await context.confirm(`Revoke ${keyId} for ever?`)) !== true)
      throw notAgreed(keyId)
    const { changed, index } = await access.change(signer, { action: 'revokeKey', keyId, compromisedSinceMs })
    context.output.result(
      { keyId, changed, index, ...(distrusted && { compromisedSinceMs, distrusted: jsonOf(distrusted) }) },
      [changed ? `${keyId} is revoked` : `${keyId} was revoked already`],
    )
  })
}

async function formatPreview(preview: RevocationPreview): Promise<string[]> {
  // Other commands for keys do not need it, nor the client that it comes with.
  const { identityLine } = await import('./format-identity.js')
  const { versions, versionCount, files, fileCount, images, imageCount, accounts, keys, roles, identities } =
    preview
  const hidden = versionCount - Math.min(versions.length, VERSIONS_SHOWN)
  const lines = [
    ...versions.slice(0, VERSIONS_SHOWN).map((id) => `  version ${displayId(id)}`),
    ...(hidden > 0 ? [`  and ${counted(hidden, 'more version')}`] : []),
    ...files.slice(0, VERSIONS_SHOWN).map(({ id, name }) => `  file ${name} of ${displayId(id)}`),
    ...(fileCount > VERSIONS_SHOWN ? [`  and ${counted(fileCount - VERSIONS_SHOWN, 'more file')}`] : []),
    ...images.slice(0, VERSIONS_SHOWN).map((image) => `  image ${image}`),
    ...(imageCount > VERSIONS_SHOWN ? [`  and ${counted(imageCount - VERSIONS_SHOWN, 'more image')}`] : []),
    ...accounts.map((name) => `  account ${name}`),
    ...keys.map(({ keyId, token }) =>
      token ? `  token ${keyId} ${token.label}`.trimEnd() : `  key ${keyId}`,
    ),
    ...roles.map(({ account, ...role }) => `  role of ${account}: ${formatRoles([role])}`),
    ...identities.map((identity) => `  trust of ${identity.account}: ${identityLine(identity)}`),
  ]
  return lines.length === 0 ? ['nothing else was signed with it since then'] : ['also revoked:', ...lines]
}

function jsonOf(preview: RevocationPreview) {
  const { versions, versionCount, fileCount, images, imageCount, accounts, keys, roles, identities } = preview
  const files = preview.files.map((file) => ({ ...file, id: formatPackageId(file.id) }))
  return {
    versions: versions.map(formatPackageId),
    versionCount,
    ...(fileCount > 0 && { files, fileCount }),
    ...(imageCount > 0 && { images, imageCount }),
    accounts,
    keys,
    roles,
    identities,
  }
}

export function toKeyId(text: string): KeyId {
  if (isKeyId(text)) return text
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'ID',
    message: `${JSON.stringify(text.slice(0, 40))} is not the id of a key or token`,
    help: 'use the key id that `ggen-market access list` or `ggen-market token list` shows',
  })
}

function unknownKey(keyId: KeyId): MarketplaceError {
  return new MarketplaceError({
    reason: 'KEY_NOT_FOUND',
    field: 'ID',
    message: `the registry does not know key ${keyId}`,
    help: 'check the id: `ggen-market access list` shows the keys of all accounts, and `ggen-market info PACKAGE` who signed a version',
  })
}

function notAgreed(keyId: KeyId): MarketplaceError {
  return new MarketplaceError({
    reason: 'CANCELLED',
    message: `${keyId} was not revoked`,
    help: 'use --yes to revoke it without a question',
  })
}
