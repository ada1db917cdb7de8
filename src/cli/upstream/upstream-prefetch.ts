import { createHash } from 'node:crypto'
import { basename, dirname, relative, resolve } from 'node:path'
import { minimatch } from 'minimatch'
import { isPinnable, LOCK_PIN_PREFIX, pinAttachments, toLockName } from '../../access/upstream/lock-pins.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { counted } from '../../model/count.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { FORMATS, PACKAGE_MANAGERS } from '../../model/format.js'
import { parsePackageRef } from '../../model/package-id.js'
import { formatBytes } from '../../model/size.js'
import { containerOf, releaseIdentity, type UpstreamVersionId } from '../../model/upstream-package.js'
import { Semaphore } from '../../runtime/semaphore.js'
import { sha256Hex } from '../../trust/sha256.js'
import type { Signer } from '../../trust/signer.js'
import { looksUpFiles } from '../../upstream/upstream-adapters.js'
import { type AddCommand, example } from '../add-command.js'
import { integrityOf } from '../audit/lock-hashes.js'
import type { ProjectLock, UsedVersion } from '../audit/lock-reader.js'
import { findProjectLock, readProjectLock } from '../audit/project-lock.js'
import type { CommandContext } from '../command-context.js'
import { exitCodeOf, ToldInResult } from '../exit-code.js'
import { startProgress } from '../progress.js'
import { isOwn, offeredIn } from './upstream-show.js'

/** Versions that are fetched at once. */
const CONCURRENCY = 8

interface PrefetchOptions {
  readonly name?: string
  readonly wheels?: string
  readonly pin: boolean
}

type Locked = UpstreamVersionId & Pick<UsedVersion, 'integrity' | 'files'>

/** What came of one version of a lock file. */
type Outcome =
  | { readonly kind: 'cached'; readonly files: number; readonly bytes: number }
  | { readonly kind: 'own' }
  | { readonly kind: 'failed'; readonly id: UpstreamVersionId; readonly error: MarketplaceError }

/** `ggen-market upstream prefetch [LOCKFILE]` */
export const addUpstreamPrefetchCommand: AddCommand = (parent, context) => {
  parent
    .command('prefetch')
    .summary('Cache and pin the packages of a lock file')
    .description(
      'Cache and pin the packages of a lock file, so that it installs without the upstreams. It ends once a majority of the nodes has them. Pins need an admin.',
    )
    .argument('[lockfile]', 'A lock file, as for `audit` (default: the nearest one)')
    .option('--name <name>', 'Name of the pins (default: the folder and the name of the file)')
    .option('--wheels <pattern>', "Of wheels for one platform, only those that match, such as 'cp312*x86_64'")
    .option('--no-pin', 'Only cache them')
    .addHelpText(
      'after',
      example('upstream prefetch', "upstream prefetch uv.lock --wheels 'manylinux*x86_64'"),
    )
    .action((file, options, command) => prefetch(context(command), file, options))
}

async function prefetch(
  context: CommandContext,
  file: string | undefined,
  options: PrefetchOptions,
): Promise<void> {
  const { output, shell } = context
  const {
    path,
    used,
    consulted = [],
    leftOut,
    others,
  } = await readLock(resolve(shell.workFolder, file ?? ''))
  const versions = versionsOf([...consulted, ...used])
  const lock = toLockName(options.name ?? defaultName(path), '--name')
  const signer = options.pin ? (await context.signingKey(undefined, { make: false })).signer : undefined
  const outcomes = await context.withCluster(async (client) => {
    // Pins come first, so that a limit evicts nothing that was just fetched.
    if (signer !== undefined) await pin(client, signer, lock, versions)
    return fetchAll(context, client, versions, options.wheels)
  })
  const cached = outcomes.filter((each) => each.kind === 'cached')
  const failed = outcomes.filter((each) => each.kind === 'failed')
  const own = outcomes.length - cached.length - failed.length
  const files = cached.reduce((sum, each) => sum + each.files, 0)
  const bytes = cached.reduce((sum, each) => sum + each.bytes, 0)
  const pinName = signer !== undefined && versions.length > 0 ? `${LOCK_PIN_PREFIX}${lock}` : undefined
  const refused = failed.map(({ id, error: { reason, message, help } }) => ({ ...id, reason, message, help }))
  output.result({ file: path, cached: cached.length, files, bytes, own, leftOut, pin: pinName, refused }, [
    ...refused.map(
      ({ name, version, message, help }) => `not cached: ${name}@${version}: ${message}; ${help}`,
    ),
    `${relative(shell.workFolder, path)}: ${counted(cached.length, 'version')} cached, ${formatBytes(bytes)}; ${own} of this registry, ${failed.length} failed`,
    ...(leftOut === 0
      ? []
      : [`left out: ${counted(leftOut, 'package')} from folders, files or repositories`]),
    ...(pinName === undefined ? [] : [`pinned until: ggen-market upstream unpin ${pinName}`]),
  ])
  for (const other of others) output.note(`not looked at: ${other}`)
  if (failed[0] !== undefined) throw new ToldInResult(exitCodeOf(failed[0].error))
}

/** @throws FILE_INVALID */
async function readLock(place: string): Promise<ProjectLock & { readonly others: readonly string[] }> {
  try {
    const { path, others } = findProjectLock(place)
    // The advice after a name is about audits.
    return { ...(await readProjectLock(path)), others: others.map((each) => each.replace(/;.*/, '')) }
  } catch (error) {
    if (!(error instanceof MarketplaceError) || error.reason !== 'FILE_INVALID') throw error
    const help =
      'name a lock file that `ggen-market audit --help` lists. With another tool, install once through this registry, and pin the names: ggen-market upstream pin NAME'
    throw new MarketplaceError({ ...error, message: error.message, help })
  }
}

/** Returns each version once, by the name that its upstream is asked for. */
function versionsOf(used: readonly UsedVersion[]): Locked[] {
  const versions = new Map<string, Locked>()
  for (const { ecosystem, name, version, integrity, files } of used) {
    const protocol = PACKAGE_MANAGERS.find((each) => FORMATS[each].osvEcosystem === ecosystem)
    if (protocol === undefined) continue
    const id = { protocol, name: FORMATS[protocol].canonicalName(name), version }
    const key = JSON.stringify(id)
    versions.set(key, { ...id, files, integrity: versions.get(key)?.integrity ?? integrity })
  }
  return [...versions.values()]
}

function defaultName(path: string): string {
  return `${basename(dirname(path))}/${basename(path)}`.replace(/[^A-Za-z0-9._@/+-]/g, '-').slice(-128)
}

async function pin(
  { access }: MarketplaceClient,
  signer: Signer,
  lock: string,
  versions: readonly UpstreamVersionId[],
): Promise<void> {
  // The fetch of any other version fails, and says why.
  for (const attachment of pinAttachments(versions.filter(isPinnable))) {
    const change = { action: 'pinUpstreamLock', lock, versionsSha256: sha256Hex(attachment) } as const
    await access.changeWith(signer, change, attachment).catch((error: unknown) => {
      if (!hasReason(error, 'NOT_ALLOWED')) throw error
      throw new MarketplaceError({ ...error, message: error.message, help: 'ask an admin, or add --no-pin' })
    })
  }
}

async function fetchAll(
  { output }: CommandContext,
  client: MarketplaceClient,
  versions: readonly Locked[],
  wheels: string | undefined,
): Promise<Outcome[]> {
  const progress = startProgress(output, 'fetching', versions.length, 'packages')
  const slots = new Semaphore(CONCURRENCY)
  let done = 0
  const fetch = async (id: Locked) => {
    const outcome = await slots.run(() => fetchVersion(client, id, wheels))
    progress.update(++done, id.name)
    return outcome
  }
  try {
    return await Promise.all(versions.map(fetch))
  } finally {
    progress.stop()
  }
}

async function fetchVersion(
  client: MarketplaceClient,
  { integrity, files: needed, ...id }: Locked,
  wheels: string | undefined,
): Promise<Outcome> {
  const { protocol, name } = id
  try {
    const files =
      needed ?? (FORMATS[protocol].files === undefined ? [id.version] : await filesOf(client, id, wheels))
    let bytes = 0
    let isLocked = integrity === undefined
    for (const version of files) {
      const { sha256, sizeBytes } = await client.upstreams.store(protocol, name, version)
      bytes += sizeBytes
      isLocked ||= await hasIntegrity(client, { ...id, version }, sha256, integrity ?? '')
    }
    if (!isLocked) throw otherHash()
    return { kind: 'cached', files: files.length, bytes }
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    if (error.reason === 'PACKAGE_NOT_FOUND' && (await isOwn(client, protocol, name))) return { kind: 'own' }
    if (await isOwnVersion(client, id)) return { kind: 'own' }
    return { kind: 'failed', id, error }
  }
}

/** Whether this registry supplies a version of a merged name. */
async function isOwnVersion(
  { registry }: MarketplaceClient,
  { protocol, name, version }: UpstreamVersionId,
): Promise<boolean> {
  try {
    const ref = parsePackageRef(FORMATS[protocol].qualifiedName(name))
    const { isMerged, versions } = await registry.getPackage(ref, { versions: [version] })
    return isMerged === true && versions.length > 0
  } catch (error) {
    if (error instanceof MarketplaceError) return false
    throw error
  }
}

/** Whether a cached file has one of the hashes of a lock file. An algorithm that no package manager checks counts as right. */
async function hasIntegrity(
  { upstreams }: MarketplaceClient,
  { protocol, name, version }: UpstreamVersionId,
  sha256: string,
  integrity: string,
): Promise<boolean> {
  const hashes = integrity.split(/\s+/)
  const algorithm = ['sha256', 'sha512', 'sha384', 'sha1'].find((each) => integrity.includes(`${each}-`))
  if (algorithm === undefined) return true
  if (algorithm === 'sha256') return hashes.includes(integrityOf([sha256]) ?? '')
  const hash = createHash(algorithm)
  for await (const chunk of upstreams.download(protocol, name, version)) hash.update(chunk)
  return hashes.includes(`${algorithm}-${hash.digest('base64')}`)
}

function otherHash(): MarketplaceError {
  return new MarketplaceError({
    reason: 'HASH_MISMATCH',
    message: 'this registry has other bytes than the lock file names',
    help: 'the lock may be from another registry. `ggen-market upstream show NAME` names the upstream here',
  })
}

/** Lists the files of a version that has several. @throws VERSION_NOT_FOUND if none is left */
async function filesOf(
  { upstreams }: MarketplaceClient,
  id: UpstreamVersionId,
  wheels: string | undefined,
): Promise<string[]> {
  if (looksUpFiles(id.protocol))
    throw new MarketplaceError({
      reason: 'UNSUPPORTED',
      message: 'its upstream does not list its files, and a lock file lacks parents and BOMs',
      help: 'build once through this registry, with an empty local cache',
    })
  const found = await upstreams.find(id.protocol, id.name)
  const listed = found === undefined ? [] : [...offeredIn(found, id.protocol), ...found.withdrawn]
  const cached = found?.kept.map(({ version }) => version) ?? []
  const all = [...new Set([...listed, ...cached])].filter((version) => {
    const file = { ...id, version }
    return containerOf(file) === undefined && releaseIdentity(file) === releaseIdentity(id)
  })
  const isPortable = (file: string) => !file.endsWith('.whl') || file.endsWith('-any.whl')
  const files = all.filter(
    (file) => wheels === undefined || isPortable(file) || minimatch(file, `*${wheels}*`),
  )
  if (files.length > 0) return files
  throw new MarketplaceError({
    reason: 'VERSION_NOT_FOUND',
    message:
      all.length === 0 ? 'no upstream lists a file of this version' : `none of its wheels matches ${wheels}`,
    help:
      all.length === 0
        ? 'check whether the lock file names another index'
        : 'use a wider pattern for --wheels',
  })
}
