import { randomBytes, randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, writeFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { portOf } from '../../config/advertised-address.js'
import { CONFIG_FILE_NAME } from '../../config/config-file.js'
import { loadServerConfig, readSettings, type ServerConfig } from '../../config/server-config.js'
import { type ServerKey, variableOf } from '../../config/server-settings.js'
import {
  checkNotRestoring,
  emptyUnusedFolder,
  type FoundOwner,
  ownerOfFolder,
} from '../../disaster/unused-folder.js'
import { isLoopback, isWildcard, splitAddress } from '../../model/address.js'
import { MarketplaceError } from '../../model/error.js'
import { successorId } from '../../model/node-id.js'
import { listenError } from '../../runtime/listen-error.js'
import { checkInvitation, type InvitingCluster } from '../../server/invited-node.js'
import { formatInvitation, isInvitation } from '../../trust/invitation-text.js'
import { restoreNotes } from '../cluster/restore-notes.js'
import type { CommandContext } from '../command-context.js'
import { findNodeHere } from '../doctor/node-here.js'
import { editFile } from '../setup/settings-file.js'
import { editToml, readToml } from '../setup/toml-text.js'
import { hideFromPackages, refuseUnwritable } from '../user-folder.js'
import { readFlags } from './start-flags.js'
import { type StartOptions, startFolder } from './start-options.js'
import { listenFailure, machineName, networkHost, withPort } from './this-machine.js'

const WELCOME_FILE = 'first-start'
const LOOPBACK = '127.0.0.1'
const PORTS = { gateway: 7701, client: 7401, peer: 7501, http: 7601 } as const
/** How many ports after the usual one a first start tries, for those that nobody types. */
const PORTS_TRIED_MAX = 100
/** What an invited node takes over from the member that lets it in. */
const SHARED = ['gateway.publicUrl', 'gateway.aliases', 'gateway.trustedProxies'] as const

type Settings = Partial<Record<ServerKey, string>>

/** What `start` is about to run. */
export interface StartPlan {
  readonly config: ServerConfig
  /** Address of the gateway on this machine, and for everybody. */
  readonly localUrl: string
  readonly url: string
  /** Those of the start before. */
  readonly former: { readonly localUrl: string; readonly url: string } | undefined
  /** Whether it listens beyond loopback or has a public address, and whether that is new. */
  readonly isExposed: boolean
  readonly isNewlyExposed: boolean
  /** Whether the cluster knows this node at another address. */
  readonly isMoved: boolean
  /** Whether this start makes it a member. */
  readonly isJoining: boolean
  readonly isRestored: boolean
  /** Exists until a first start has told its user everything. So an interrupted one counts again. */
  readonly welcomeFile: string
  readonly addsUpstreams: boolean
}

/**
 * Merges the flags into the remembered settings, and saves them. Whatever can be checked is checked before anything is written.
 * @throws CONFIG_INVALID, FOLDER_FOREIGN, FOLDER_LOCKED, PORT_IN_USE; and why an invitation is refused
 */
export async function prepareStart(
  { shell, output }: CommandContext,
  options: StartOptions,
): Promise<StartPlan> {
  const flags = readFlags(options)
  const folder = startFolder(shell, options)
  const file = join(folder, CONFIG_FILE_NAME)
  const hasFile = existsSync(file)
  // The project's and the user's settings files are for other registries.
  const sources = { workFolder: shell.workFolder, configFile: hasFile ? file : false } as const
  const load = (settings: Settings) => {
    const variables = Object.entries(settings).map(([key, value]) => [variableOf(key), value])
    const env = { ...shell.env, ...Object.fromEntries(variables) }
    return loadServerConfig({ ...sources, env, flags: { '--data': options.data ?? folder } }).config
  }
  if (options.restore === undefined) await checkNotRestoring(folder)
  const owner = await ownerOfFolder(folder)
  const isOurs = readSettings({ ...sources, env: {} }).get('node.id')?.value !== undefined
  if (owner !== undefined && !isOurs) throw notOurs(folder, owner)
  if (hasFile && !isOurs) throw isProject(file)
  const given = readSettings({ ...sources, env: shell.env })
  const known = (key: ServerKey) =>
    given.get(key)?.source.kind === 'default' ? undefined : (given.get(key)?.value as string)
  const before = isOurs ? load({}) : undefined
  const running = before && (await findNodeHere(before))
  if (running) throw isRunning(folder, urlsOf(before).url, running.processId)

  const invitation = flags.invitation && formatInvitation(flags.invitation)
  const isNewInvitation = invitation !== undefined && invitation !== before?.joinToken
  if (isNewInvitation && owner?.hasData) throw hasCluster(folder, owner)
  if (options.restore !== undefined && owner?.hasData) throw hasRegistry(folder)
  const cluster = isNewInvitation && flags.invitation ? await checkInvitation(flags.invitation) : undefined
  const settings: Settings = {
    ...(before === undefined && {
      'node.id': known('node.id') ?? machineName(),
      'data.folder': '.',
      'tls.members': 'require',
      'log.level': known('log.level') ?? 'warn',
    }),
    ...(cluster && invitation && joinSettings(cluster, invitation, owner?.clusterId)),
    ...(flags.url && { 'gateway.publicUrl': flags.url }),
    ...(flags.proxies && { 'gateway.trustedProxies': flags.proxies }),
  }
  if (flags.url && !(settings['gateway.trustedProxies'] ?? known('gateway.trustedProxies')))
    settings['gateway.trustedProxies'] = `${LOOPBACK},::1`
  const opens = flags.url !== undefined && before?.gateway?.publicUrl === undefined
  const isHostKnown = before !== undefined && !isLoopback(before.listen.peer)
  const host = flags.host ?? cluster?.localHost ?? (opens && !isHostKnown ? await networkHost() : undefined)
  Object.assign(settings, await listenSettings(known, host, flags.port))

  const config = load(settings)
  await refuseTakenPorts(config, file)
  refuseUnwritable(folder)
  const isFirst = owner?.hasData !== true && !isInvitation(config.joinToken)
  const self = { id: config.nodeId, peerAddress: config.listen.peer, clientAddress: config.listen.client }
  const founding = { ...config, members: [self], clusterToken: randomBytes(16).toString('hex') }
  // An interrupted first start may have had other addresses, and so another cluster id.
  if (owner && (isFirst || (cluster && cluster.clusterId !== owner.clusterId)))
    await emptyUnusedFolder(folder)
  await mkdir(folder, { recursive: true, mode: 0o700 })
  if (options.restore !== undefined) {
    const restored = await restoreInto(founding, resolve(shell.workFolder, options.restore))
    for (const line of restoreNotes(restored)) output.note(line)
  }
  const welcomeFile = join(folder, WELCOME_FILE)
  if (isFirst) await writeFile(welcomeFile, '')
  await save(file, settings)
  if (options.data === undefined) await hideFromPackages(folder)
  return {
    config: isFirst ? founding : config,
    ...urlsOf(config),
    former: before && urlsOf(before),
    isExposed: isExposed(config),
    isNewlyExposed: isExposed(config) && before !== undefined && !isExposed(before),
    isMoved: owner?.hasData === true && config.listen.peer !== before?.listen.peer,
    isJoining: !isFirst && owner?.hasData !== true,
    welcomeFile,
    isRestored: options.restore !== undefined,
    addsUpstreams: options.upstreams === true,
  }
}

/** Machines that were cloned share a name, so the id of an invited node ends in five random letters. */
function joinSettings(cluster: InvitingCluster, invitation: string, begunIn: string | undefined): Settings {
  const shared = SHARED.flatMap((key) => (cluster.settings[key] ? [[key, cluster.settings[key]]] : []))
  return {
    ...(begunIn !== cluster.clusterId && { 'node.id': successorId(machineName(), randomInt) }),
    'cluster.joinToken': invitation,
    ...Object.fromEntries(shared),
  }
}

/**
 * Only the gateway and the port for members leave loopback.
 * @param known returns what the file or a variable says
 */
async function listenSettings(
  known: (key: ServerKey) => string | undefined,
  host: string | undefined,
  port: number | undefined,
): Promise<Settings> {
  const old = splitAddress(known('listen.gateway') ?? withPort(LOOPBACK, PORTS.gateway))
  const anywhere = host?.includes(':') ? '::' : '0.0.0.0'
  const gatewayHost = host === undefined ? old.host : isLoopback(withPort(host, 1)) ? LOOPBACK : anywhere
  // A second registry with --port 7702 gets 7402, 7502 and 7602, even while the first one is stopped.
  const above = (port ?? PORTS.gateway) - PORTS.gateway
  const offset = above > 0 && above < PORTS_TRIED_MAX ? above : 0
  const free = async (at: string, usual: number) => {
    for (let each = usual + offset; each < usual + PORTS_TRIED_MAX; each++)
      if (each !== port && (await listenFailure(withPort(at, each)))?.code !== 'EADDRINUSE')
        return withPort(at, each)
    return withPort(at, usual)
  }
  const peer = known('listen.peer') ?? (await free(host ?? LOOPBACK, PORTS.peer))
  return {
    'listen.http': known('listen.http') ?? (await free(LOOPBACK, PORTS.http)),
    'listen.client': known('listen.client') ?? (await free(LOOPBACK, PORTS.client)),
    'listen.peer': host === undefined ? peer : withPort(host, portOf(peer)),
    'listen.gateway': withPort(gatewayHost, port ?? old.port),
  }
}

/** @throws PORT_IN_USE, CONFIG_INVALID */
async function refuseTakenPorts({ gateway, listen }: ServerConfig, file: string): Promise<void> {
  for (const [name, address] of Object.entries({ gateway: gateway?.listen ?? '', ...listen })) {
    const cause = await listenFailure(address)
    if (cause === undefined) continue
    const { reason, message, details } = listenError(address, 'the registry', undefined, cause)
    const isOfPort = cause.code === 'EADDRINUSE' || cause.code === 'EACCES'
    const other = name === 'gateway' ? 'choose another port with --port' : `change listen.${name} in ${file}`
    const help = isOfPort
      ? `${cause.code === 'EADDRINUSE' ? 'stop that process, or ' : 'ports below 1024 need privileges, so '}${other}`
      : 'name an address of this machine with --host'
    throw new MarketplaceError({ reason, message, help, details, field: `listen.${name}`, cause })
  }
}

/** @throws FILE_INVALID if the folder is not empty, or as `restore` */
async function restoreInto({ nodeId, dataFolder, clusterToken, listen }: ServerConfig, backup: string) {
  const { restore } = await import('../../disaster/restore.js')
  const { drawHistoryId } = await import('../../disaster/survivor.js')
  const seed = { clusterToken, members: [{ id: nodeId, address: listen.peer }] }
  return restore(backup, { nodeId, dataFolder, seed, historyId: drawHistoryId() })
}

/** The user may have added other settings, which stay. @throws CONFIG_INVALID */
async function save(path: string, values: Settings): Promise<void> {
  const settings = Object.entries(values).map(([key, value]) => ({
    at: key.split('.') as [string, string],
    value,
  }))
  const format = { edit: editToml, read: readToml }
  if ((await editFile({ path, format, settings, isSecret: true })).outcome !== 'refused') return
  throw new MarketplaceError({
    reason: 'CONFIG_INVALID',
    field: path,
    message: `${path} cannot be edited without changing something else`,
    help: 'write each setting on a line of its own, under the heading of its table, such as [listen]',
  })
}

function isExposed({ gateway, listen }: ServerConfig): boolean {
  const addresses = [gateway?.listen ?? listen.client, listen.client, listen.peer]
  return gateway?.publicUrl !== undefined || addresses.some((each) => isWildcard(each) || !isLoopback(each))
}

function urlsOf({ gateway, tls }: ServerConfig): Pick<StartPlan, 'localUrl' | 'url'> {
  const scheme = tls.files === undefined ? 'http' : 'https'
  const localUrl = `${scheme}://localhost:${portOf(gateway?.listen ?? `:${PORTS.gateway}`)}`
  return { localUrl, url: gateway?.publicUrl ?? localUrl }
}

function notOurs(folder: string, { nodeId, clusterId }: FoundOwner): MarketplaceError {
  return new MarketplaceError({
    reason: 'FOLDER_FOREIGN',
    field: '--data',
    message: `${folder} holds node ${nodeId} of cluster ${clusterId}, which \`ggen-market start\` did not create`,
    help: 'run that node with `ggen-market serve`, or name an empty folder with --data',
  })
}

function isProject(file: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'FOLDER_FOREIGN',
    field: '--data',
    message: `${file} exists, and is not the settings file of a node: it has no node.id`,
    help: 'name an empty folder with --data',
  })
}

function hasCluster(folder: string, { nodeId, clusterId }: FoundOwner): MarketplaceError {
  return new MarketplaceError({
    reason: 'FOLDER_FOREIGN',
    field: '--data',
    message: `${folder} already holds node ${nodeId} of cluster ${clusterId}, so it cannot join. The invitation was not used`,
    help: 'to join, move that folder away, or name an empty one with --data. To run that node, leave out --join',
  })
}

function hasRegistry(folder: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'FOLDER_FOREIGN',
    field: '--restore',
    message: `${folder} already holds a registry, so nothing was restored`,
    help: 'to run it, leave out --restore. To restore, move that folder away first',
  })
}

function isRunning(folder: string, url: string, processId: number | undefined): MarketplaceError {
  return new MarketplaceError({
    reason: 'FOLDER_LOCKED',
    message: `the registry in ${folder} is already running at ${url}${processId ? ` (process ${processId})` : ''}`,
    help: 'to change its flags, stop it first. For a second registry, use another --data and --port',
  })
}
