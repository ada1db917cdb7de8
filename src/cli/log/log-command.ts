import { setTimeout as pause } from 'node:timers/promises'
import type { AccessScope } from '../../access/access-scope.js'
import { isInScope } from '../../access/name-scopes.js'
import type { KnownLog, LogEntry, VersionToProve } from '../../client/calls/log-calls.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { verifyVersion } from '../../client/verify-version.js'
import { LOCK_NAME, readLock } from '../../install/lock-file.js'
import { checkPublisher, findTrustChain } from '../../install/publisher-check.js'
import { counted } from '../../model/count.js'
import { MarketplaceError } from '../../model/error.js'
import { formatImage } from '../../model/image-name.js'
import { formatOwnerScope } from '../../model/owner-scope.js'
import { formatPackageId, type PackageId, packageKey } from '../../model/package-id.js'
import { toNamespaceOrPrefix } from '../../model/prefix-scope.js'
import { bareNamespace } from '../../model/typed-namespace.js'
import { OpensslVerifier } from '../../trust/openssl-verifier.js'
import { publishForm, signedFormSha256 } from '../../trust/signed-form.js'
import {
  parseCheckpoint,
  signerName,
  signersAmong,
  verifierKey,
} from '../../trust/transparency/checkpoint.js'
import { addedFileOf } from '../../trust/transparency/file-event.js'
import { imageEventOf } from '../../trust/transparency/image-event.js'
import type { RegistryEvent } from '../../trust/transparency/registry-event.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { followLog, logOf } from './followed-log.js'
import { formatWitnesses, linesOf } from './format-witnesses.js'
import { imageHistory } from './log-image.js'

/** Pause between two questions for new entries. */
const WATCH_MS = 2_000

const AWAY: readonly string[] = ['UNAVAILABLE', 'DEADLINE_EXCEEDED']

/** `ggen-market log …` */
export const logCommand: AddCommand = (parent, context) => {
  const log = parent
    .command('log')
    .description('Check the transparency log: the signed list of everything that changed in the registry')
  log
    .command('show')
    .description('Show the newest checkpoint, and who signed it')
    .addHelpText('after', example('log show'))
    .action((_, command) => show(context(command)))
  log
    .command('verify')
    .summary('Check the whole log, and the packages of this project')
    .description(
      'Check every entry of the log, and that each package in ggen-market.lock is in it and was published by somebody who was allowed to.',
    )
    .addHelpText('after', example('log verify'))
    .action((_, command) => verify(context(command)))
  log
    .command('watch')
    .summary('Print each new entry')
    .description(
      'Print each new entry about a namespace, so that its owners learn at once who publishes in it.',
    )
    .argument('[namespace]', 'Default: everything')
    .addHelpText('after', example('log watch acme'))
    .action((namespace, _, command) => watch(context(command), namespace))
  log
    .command('image')
    .summary('List and check the pushes of an image')
    .description(
      'List the pushes and deletions of a repository, a tag or a digest. For a tag or a digest, also check that a pull gives what the log says. Reads the whole log.',
    )
    .argument('<image>', 'REPOSITORY, REPOSITORY:TAG or REPOSITORY@DIGEST')
    .addHelpText('after', example('log image acme/web:1.0'))
    .action((text, _, command) => image(context(command), text))
  log
    .command('accept')
    .summary('Trust the log as it is now')
    .description(
      'Trust the log as it is now, instead of the one that this machine remembers. Ask an admin first whether the registry was restored or recovered.',
    )
    .addHelpText('after', example('log accept'))
    .action((_, command) => accept(context(command)))
}

async function show(context: CommandContext): Promise<void> {
  const log = await context.withCluster((client) => newest(context, client))
  showCheckpoint(context, log)
}

async function accept(context: CommandContext): Promise<void> {
  const demand = context.witnessDemand()
  const log = await context.withCluster((client) => logOf(client, demand).follow())
  await context.logs.save(context.endpoints(), log)
  showCheckpoint(context, log)
}

async function verify(context: CommandContext): Promise<void> {
  const { output, shell } = context
  const lock = await readLock(shell.workFolder)
  const packages = lock?.packages.map(({ id }) => id) ?? []
  const { entries, witnesses, hidesPackages } = await context.withCluster(async (client) => {
    await proveInstalled(context, client, packages)
    const log = await newest(context, client)
    const { hidesPackages } = await client.access.whoAmI()
    if (hidesPackages) await client.log.verifyHashes(log)
    else for await (const _ of client.log.entries(log));
    return { entries: sizeOf(log), hidesPackages, witnesses: formatWitnesses(context, log) }
  })
  output.result({ entries, packages: packages.length, witnesses, hashesOnly: hidesPackages }, [
    `${hidesPackages ? 'the hashes of ' : ''}${counted(entries, 'entry', 'entries')} of the log are as the members signed them`,
    lock === undefined
      ? `no ${LOCK_NAME} here`
      : `${counted(packages.length, 'package')} of this project ${packages.length === 1 ? 'is' : 'are'} in it, by allowed publishers`,
    ...linesOf(witnesses),
  ])
}

/** Checks signatures, publishers and places in the log of what is installed. @throws VERIFICATION_FAILED */
async function proveInstalled(
  context: CommandContext,
  client: MarketplaceClient,
  packages: readonly PackageId[],
): Promise<void> {
  const versions: VersionToProve[] = []
  for (const id of packages) {
    const [answer, chain] = await Promise.all([client.get(id), findTrustChain(client, id)])
    const { metadata, content } = answer.version
    const keyIds = verifyVersion(answer.version, answer.publicKeys, new OpensslVerifier())
    checkPublisher(client.crypto, { answer, keyIds, chain }, undefined)
    const contentHash = content && ({ algorithm: 'sha256', digest: content.sha256 } as const)
    versions.push({ id, signedFormSha256: signedFormSha256(publishForm(metadata, contentHash)) })
  }
  await followLog(context, client, (log, known) => log.prove(versions, known))
}

async function image(context: CommandContext, text: string): Promise<void> {
  const { entries, digest, summary } = await context.withCluster((client) =>
    imageHistory(client, text, () => newest(context, client)),
  )
  context.output.result(
    { entries: entries.map(({ position, event }) => formatEntry(position, event)), digest },
    [...entries.map(({ event }) => lineOf(event)), summary],
  )
}

async function watch(context: CommandContext, name: string | undefined): Promise<void> {
  const namespace = name === undefined ? undefined : toNamespaceOrPrefix(bareNamespace(name), 'NAMESPACE')
  const { output } = context
  await context.withCluster(async (client) => {
    let size = sizeOf(await newest(context, client))
    let settings = await client.people.links()
    output.note(
      `waiting for new entries${namespace === undefined ? '' : ` about ${namespace}`}; Ctrl+C ends it`,
    )
    for (;;) {
      await pause(WATCH_MS)
      const log = await newest(context, client).catch(whileAway)
      if (log === undefined) continue
      const entries: LogEntry[] = []
      for await (const entry of client.log.entries(log, size)) entries.push(entry)
      size = sizeOf(log)
      const isFiltered = namespace !== undefined && entries.length > 0
      if (isFiltered) settings = (await client.people.links().catch(whileAway)) ?? settings
      for (const { position, event } of entries)
        if (namespace === undefined || isInScope(settings, placeOf(event) as AccessScope, { namespace }))
          output.result(formatEntry(position, event), [lineOf(event)])
    }
  })
}

/** A watch goes on when the cluster is back. @throws whatever else went wrong */
function whileAway(error: unknown): undefined {
  const isAway = error instanceof MarketplaceError && AWAY.includes(error.code)
  if (!isAway) throw error
}

async function newest(context: CommandContext, client: MarketplaceClient): Promise<KnownLog> {
  const log = await followLog(context, client, (calls, known) => calls.follow(known))
  if (log !== undefined) return log
  throw new MarketplaceError({
    reason: 'UNSUPPORTED',
    message: 'this registry has no signed transparency log',
    help: 'only the members of a cluster sign one, a few seconds after its first start',
  })
}

function showCheckpoint(context: CommandContext, log: KnownLog): void {
  const { note, signers } = log
  const checkpoint = parseCheckpoint(note)
  if (checkpoint === undefined) return
  const signed = signersAmong(checkpoint, signers, new OpensslVerifier())
  const { origin, head } = checkpoint
  const keys = signers.map(({ id, publicKey }) => verifierKey(signerName(origin, id), publicKey))
  const witnesses = formatWitnesses(context, log)
  context.output.result({ origin, size: head.size, signed, witnesses, keys, note }, [
    `${counted(head.size, 'entry', 'entries')}, signed by ${signed.join(', ')}`,
    ...linesOf(witnesses),
    '',
    ...note.trimEnd().split('\n'),
    '',
    'keys of the members, for other tools:',
    ...keys,
  ])
}

function sizeOf({ note }: KnownLog): number {
  return parseCheckpoint(note)?.head.size ?? 0
}

function placeOf(event: RegistryEvent): { readonly namespace?: string; readonly name?: string | undefined } {
  if ('id' in event) return event.id
  if ('package' in event) return event.package
  return 'scope' in event ? event.scope : (addedFileOf(event)?.id ?? imageEventOf(event)?.ref ?? {})
}

function actionOf(event: RegistryEvent): string {
  return imageEventOf(event)?.action ?? event.action
}

function subjectOf(event: RegistryEvent): string {
  const image = imageEventOf(event)
  if (image !== undefined) return [formatImage(image.ref, image), ...image.tags].join(' ')
  if ('id' in event) return formatPackageId(event.id)
  if ('package' in event) return packageKey(event.package)
  if ('scope' in event) return formatOwnerScope(event.scope)
  return 'signers' in event ? event.signers.map(({ id }) => id).join(' ') : event.change
}

function formatEntry(position: number, event: RegistryEvent) {
  const { index, logTimeMs, keyIds } = event
  const at = logTimeMs === undefined ? undefined : new Date(logTimeMs).toISOString()
  return { position, index, at, action: actionOf(event), subject: subjectOf(event), keyIds }
}

function lineOf(event: RegistryEvent): string {
  const time = event.logTimeMs === undefined ? '' : `${new Date(event.logTimeMs).toISOString()}  `
  const by = event.keyIds.length === 0 ? '' : `  by key ${event.keyIds.join(', ')}`
  return `${time}${actionOf(event)}  ${subjectOf(event)}${by}`
}
