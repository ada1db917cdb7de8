import { existsSync } from 'node:fs'
import { dirname, join, resolve, sep } from 'node:path'
import { isWildcard, withoutCredentials } from '../model/address.js'
import { MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import { mistypedPart, unseenCharacter } from '../model/unseen-character.js'
import { portOf } from './advertised-address.js'
import { type ConfigFile, findConfigFile, readConfigFile } from './config-file.js'
import { readClientSecrets } from './gateway-setting.js'
import type { MemberConfig } from './member-setting.js'
import { refuseMissing } from './missing-settings.js'
import {
  CLIENT_SETTINGS,
  SERVE_FLAGS,
  SERVER_SETTINGS,
  type ServerKey,
  type ServerValues,
  variableOf,
} from './server-settings.js'
import { Refusal, refuse, type Setting, type Source, show } from './setting.js'
import type { StoreConfig } from './stores-setting.js'
import type { WitnessConfig } from './witnesses-setting.js'

/** The complete and checked settings of a node. */
export interface ServerConfig {
  readonly nodeId: NodeId
  /** Absolute path. */
  readonly dataFolder: string
  readonly listen: { readonly client: string; readonly peer: string; readonly http: string }
  /** Stores that all nodes share, instead of members with disks. Secrets. Undefined for a node of a cluster. */
  readonly backend: { readonly order: string; readonly bytes: string } | undefined
  /** Address of the exchange with other mirrors. A secret. Undefined: there is none. */
  readonly exchange: string | undefined
  /** Undefined if the node serves neither npm and cargo nor the HTTP API. */
  readonly gateway:
    | {
        readonly listen: string
        readonly publicUrl: string | undefined
        /** Further addresses that it answers for. */
        readonly aliases: readonly string[]
        readonly trustedProxies: string | undefined
        /** Secrets, both. */
        readonly clientSecrets: string | undefined
        readonly cache: string | undefined
      }
    | undefined
  readonly advertise: {
    /**
     * Address at which clients reach this node, as it tells the other members. If undefined, it is the address in the list of founding
     * members, or the listen address.
     */
    readonly client: string | undefined
  }
  readonly tls: {
    readonly mode: 'off' | 'prefer' | 'require'
    /** Absent: `prefer`. */
    readonly members?: 'prefer' | 'require'
    /** Absolute paths of the files for clients. Undefined if the mode is off. */
    readonly files: { readonly certificate: string; readonly key: string } | undefined
    /** For the cluster to join: absolute path of the authority's file, `system`, or undefined for plain text. */
    readonly authority: string | undefined
  }
  /** Empty if there are no founding members. */
  readonly clusterToken: string
  /**
   * The founding members, sorted by id. Empty for a node that joins later. Includes this node, unless `join` is set too: then
   * the node founds or joins, whichever is possible (see `join/found-or-join.ts`).
   */
  readonly members: readonly MemberConfig[]
  /** Client addresses of the cluster to join. Used only while the data folder is empty. */
  readonly join: readonly string[]
  readonly access: { readonly callsPerSecond: number }
  /** Token to ask a private cluster for its members. */
  readonly joinToken: string | undefined
  readonly logLevel: 'debug' | 'info' | 'warn' | 'error'
  /** Undefined if the node records no traces. */
  readonly tracing: TracingConfig | undefined
  readonly raft: {
    readonly tickMs: number
    readonly electionTicks: number
    readonly heartbeatTicks: number
    readonly readLease: boolean
    readonly priority: number
  }
  readonly wal: { readonly segmentBytes: number }
  readonly state: { readonly flushMs: number }
  readonly compaction: { readonly entries: number; readonly bytes: number; readonly tailEntries: number }
  readonly snapshots: { readonly bytesPerSecondMax: number }
  readonly search: { readonly commitMs: number }
  /** Whether this node is a mirror, and when it fetches package files. Undefined: it is none. */
  readonly mirror: 'asked' | 'ahead' | undefined
  readonly blobs: {
    readonly diskWritesMax: number
    /** Address of tiered storage. Absent: there is none. */
    readonly behind: string | undefined
    /** 0: no limit. */
    readonly diskBytesMax: number
  }
  /** Those outside who are asked to sign the transparency log. */
  readonly witnesses: readonly WitnessConfig[]
  /** Folders that CopyTo can copy into, as absolute paths. */
  readonly stores: readonly StoreConfig[]
  /** Files of plugins for this node, as absolute paths. */
  readonly plugins: readonly string[]
  readonly stop: { readonly graceMs: number; readonly drainMs: number }
}

export interface TracingConfig {
  /** Address of the collector, without a slash at the end. */
  readonly endpoint: string
  readonly ratio: number
}

/** The value of a key, undefined if it is not set, and its source. */
export interface ReadSetting {
  readonly value: unknown
  readonly source: Source
}

export interface LoadedServerConfig {
  readonly config: ServerConfig
  /** Every key with its value and source. Secrets are redacted. */
  readonly settings: readonly (ReadSetting & { readonly key: ServerKey; readonly help: string })[]
}

export interface ConfigSources {
  /** Values by flag: `{ '--node-id': 'node-1', '--member': ['node-1=…'] }`. Missing flags are undefined. */
  readonly flags?: Readonly<Record<string, string | readonly string[] | undefined>>
  readonly env?: Readonly<Record<string, string | undefined>>
  /** File from `--config`, which must exist. Default: the nearest `ggen-market.toml`. False: none. */
  readonly configFile?: string | false | undefined
  /** Base of relative paths in flags and variables, and start of the search for a file. Paths in a file are relative to its folder. */
  readonly workFolder: string
  /** The user's own settings file, which may not exist. It is read after the other file. */
  readonly userConfigFile?: string | undefined
}

const KNOWN_KEYS = [...Object.keys(SERVER_SETTINGS), ...Object.keys(CLIENT_SETTINGS)]

/**
 * Loads the settings of a node. For each key the first source wins: flags, environment, project file, user file, defaults.
 * @throws CONFIG_INVALID with the key, the value and its source
 */
export function loadServerConfig(sources: ConfigSources): LoadedServerConfig {
  const found = readSettings(sources)
  const values = valuesOf(found)
  const sourceOf = (key: ServerKey): Source => found.get(key)?.source ?? { kind: 'default', name: '' }
  const config = assemble(values, sourceOf, sources.workFolder)
  return {
    config,
    settings: [...found].map(([key, read]) => {
      const { help, secret }: Setting<unknown> = SERVER_SETTINGS[key]
      return { key, ...redacted(read, secret), help }
    }),
  }
}

/** Loads where traces go, also for a process that is no node. Undefined: nowhere. @throws CONFIG_INVALID */
export function loadTracingConfig(sources: ConfigSources): TracingConfig | undefined {
  return tracingOf(valuesOf(readSettings(sources)))
}

/** Loads the settings of a gateway that are no flags of it. @throws CONFIG_INVALID */
export function loadGatewaySettings(sources: ConfigSources): {
  readonly clientSecrets: ReadonlyMap<string, string>
  readonly aliases: readonly string[]
  readonly cache: string | undefined
  readonly drainMs: number
} {
  const values = valuesOf(readSettings(sources))
  return {
    clientSecrets: readClientSecrets(values['gateway.clientSecrets'] ?? ''),
    aliases: values['gateway.aliases'],
    cache: values['gateway.cache'],
    drainMs: values['stop.drainMs'],
  }
}

function valuesOf(found: ReadonlyMap<ServerKey, ReadSetting>): ServerValues {
  return Object.fromEntries([...found].map(([key, { value }]) => [key, value])) as ServerValues
}

function gatewayOf(values: ServerValues): ServerConfig['gateway'] {
  const listen = values['listen.gateway']
  if (listen === undefined) return undefined
  return {
    listen,
    publicUrl: values['gateway.publicUrl'],
    aliases: values['gateway.aliases'],
    trustedProxies: values['gateway.trustedProxies'],
    clientSecrets: values['gateway.clientSecrets'],
    cache: values['gateway.cache'],
  }
}

function tracingOf(values: ServerValues): TracingConfig | undefined {
  const endpoint = values['tracing.endpoint']
  return endpoint === undefined ? undefined : { endpoint, ratio: values['tracing.ratio'] }
}

/** Reads each setting by itself, without checking that a node can start with all of them. @throws CONFIG_INVALID */
export function readSettings(sources: ConfigSources): ReadonlyMap<ServerKey, ReadSetting> {
  const files = filesOf(sources)
  const found = new Map<ServerKey, ReadSetting>()
  for (const key of Object.keys(SERVER_SETTINGS) as ServerKey[]) {
    const setting: Setting<unknown> = SERVER_SETTINGS[key]
    const given = lookUp(key, sources, files)
    const read = given === undefined ? byDefault(setting) : parsed(key, setting, given)
    for (const folder of foldersIn(key, read.value))
      refuseMistyped(key, folder, read.source, sources.workFolder)
    found.set(key, read)
  }
  return found
}

/** Hides a secret, and shows only whether it is set. Of any other value it hides the credentials in a URL. */
export function redacted({ value, source }: ReadSetting, isSecret = false): ReadSetting {
  if (value === undefined) return { value, source }
  return { value: isSecret ? '[redacted]' : JSON.parse(JSON.stringify(value), hidingCredentials), source }
}

function hidingCredentials(_key: string, value: unknown): unknown {
  return typeof value === 'string' ? withoutCredentials(value) : value
}

function filesOf(sources: ConfigSources): ConfigFile[] {
  const { configFile, workFolder, userConfigFile } = sources
  if (configFile === false) return []
  const named = configFile === undefined ? undefined : resolve(workFolder, configFile)
  const path = named ?? findConfigFile(workFolder)
  const file = path === undefined ? undefined : readConfigFile(path, KNOWN_KEYS)
  if (named !== undefined && file === undefined) {
    const unseen = unseenCharacter(named)
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field: '--config',
      message: `there is no settings file ${named}${unseen === undefined ? '' : `; the name contains the invisible character ${unseen}`}`,
      help: 'check the path after --config',
    })
  }
  const user = userConfigFile === undefined ? undefined : readConfigFile(userConfigFile, KNOWN_KEYS)
  return [file, user].filter((one) => one !== undefined)
}

function lookUp(
  key: ServerKey,
  sources: ConfigSources,
  files: readonly ConfigFile[],
): ReadSetting | undefined {
  for (const [flag, flagKey] of Object.entries(SERVE_FLAGS)) {
    const value = sources.flags?.[flag]
    if (flagKey === key && value !== undefined) return { value, source: { kind: 'flag', name: flag } }
  }
  const variable = variableOf(key)
  const value = sources.env?.[variable]
  // Shells and orchestrators use an empty variable for "not set".
  if (value !== undefined && value !== '') return { value, source: { kind: 'environment', name: variable } }
  const { sharedVariable: shared = '' }: Setting<unknown> = SERVER_SETTINGS[key]
  const sharedValue = sources.env?.[shared] ?? ''
  if (sharedValue !== '') return { value: sharedValue, source: { kind: 'environment', name: shared } }
  for (const file of files) {
    if (file.values.has(key)) {
      return { value: file.values.get(key), source: { kind: 'file', name: file.path } }
    }
  }
  return undefined
}

function byDefault(setting: Setting<unknown>): ReadSetting {
  return { value: setting.default, source: { kind: 'default', name: '' } }
}

function parsed(key: ServerKey, setting: Setting<unknown>, { value, source }: ReadSetting): ReadSetting {
  try {
    return { value: setting.parse(value), source }
  } catch (error) {
    if (!(error instanceof Refusal)) throw error
    // The error must not show an invalid secret, so the check of a secret does not put it into its message.
    refuse(key, source, error)
  }
}

function assemble(
  values: ServerValues,
  sourceOf: (key: ServerKey) => Source,
  workFolder: string,
): ServerConfig {
  refuseMissing(values)
  const nodeId = values['node.id'] as NodeId
  const members = values['cluster.members']
  const join = values['cluster.join']
  if (members.length > 0 && join.length === 0 && !members.some((member) => member.id === nodeId)) {
    const ids = members.map((member) => member.id).join(', ')
    const what = `lists ${ids}, but not this node, ${nodeId}`
    const help = `list all members, including ${nodeId}. If it is to join their cluster, set --join (cluster.join)`
    refuse('cluster.members', sourceOf('cluster.members'), new Refusal(what, help))
  }
  const advertised = values['advertise.client']
  if (advertised !== undefined && (isWildcard(advertised) || portOf(advertised) === '0')) {
    const what = `is ${advertised}, which clients cannot connect to`
    const help = 'use a host and port that clients can reach, such as registry-4.example:7401'
    refuse('advertise.client', sourceOf('advertise.client'), new Refusal(what, help))
  }
  const { 'raft.electionTicks': electionTicks, 'raft.heartbeatTicks': heartbeatTicks } = values
  if (electionTicks < heartbeatTicks * 2) {
    const what = `is ${electionTicks}, but raft.heartbeatTicks is ${heartbeatTicks}`
    const help =
      'use at least twice raft.heartbeatTicks, so that one lost heartbeat does not cause an election'
    refuse('raft.electionTicks', sourceOf('raft.electionTicks'), new Refusal(what, help))
  }
  const dataFolder = absolute(values['data.folder'] as string, sourceOf('data.folder'), workFolder)
  return {
    nodeId,
    dataFolder,
    listen: {
      client: values['listen.client'],
      peer: values['listen.peer'],
      http: values['listen.http'],
    },
    backend: backendOf(values, sourceOf),
    exchange: values['backend.exchange'],
    gateway: gatewayOf(values),
    advertise: { client: values['advertise.client'] },
    tls: {
      mode: values['tls.mode'],
      members: values['tls.members'],
      files: certificateFiles(values, sourceOf, workFolder),
      authority: authorityOf(values['tls.ca'], sourceOf('tls.ca'), workFolder),
    },
    clusterToken: values['cluster.token'] ?? '',
    access: { callsPerSecond: values['access.callsPerSecond'] },
    joinToken: values['cluster.joinToken'],
    members,
    join,
    logLevel: values['log.level'],
    tracing: tracingOf(values),
    raft: {
      tickMs: values['raft.tickMs'],
      electionTicks,
      heartbeatTicks,
      readLease: values['raft.reads'] === 'lease',
      priority: values['raft.priority'],
    },
    wal: { segmentBytes: values['wal.segmentBytes'] },
    state: { flushMs: values['state.flushMs'] },
    compaction: {
      entries: values['compaction.entries'],
      bytes: values['compaction.bytes'],
      tailEntries: values['compaction.tailEntries'],
    },
    snapshots: { bytesPerSecondMax: values['snapshots.bytesPerSecondMax'] },
    search: { commitMs: values['search.commitMs'] },
    mirror: values['cluster.mirror'] === 'off' ? undefined : values['cluster.mirror'],
    blobs: blobsOf(values, sourceOf),
    witnesses: values['transparency.witnesses'],
    stores: values.stores.map((store) => outside(store, dataFolder, sourceOf('stores'), workFolder)),
    plugins: values.plugins.map((file) => absolute(file, sourceOf('plugins'), workFolder)),
    stop: { graceMs: values['stop.graceMs'], drainMs: values['stop.drainMs'] },
  }
}

/** @throws CONFIG_INVALID if there is a limit, and no other place for what goes beyond it */
function blobsOf(values: ServerValues, sourceOf: (key: ServerKey) => Source): ServerConfig['blobs'] {
  const { 'backend.order': order, 'backend.bytes': bytes } = values
  const behind = order === undefined ? bytes : undefined
  const diskBytesMax = values['blobs.diskBytesMax']
  if (diskBytesMax > 0 && behind === undefined && values['cluster.mirror'] !== 'asked')
    refuse(
      'blobs.diskBytesMax',
      sourceOf('blobs.diskBytesMax'),
      order === undefined
        ? new Refusal(
            'is set, but backend.bytes is not',
            `set backend.bytes too: ${SERVER_SETTINGS['backend.bytes'].help}`,
          )
        : new Refusal(
            'is set, and backend.order too',
            'remove it: nodes on a shared store keep no package files',
          ),
    )
  return { diskWritesMax: values['blobs.diskWritesMax'], behind, diskBytesMax }
}

/** @throws CONFIG_INVALID if commands are shared, but packages are not, or if the node is to be a member of a cluster too */
function backendOf(values: ServerValues, sourceOf: (key: ServerKey) => Source): ServerConfig['backend'] {
  const { 'backend.order': order, 'backend.bytes': bytes } = values
  if (order === undefined) return undefined
  if (bytes === undefined) {
    const help = `set backend.bytes too: ${SERVER_SETTINGS['backend.bytes'].help}`
    return refuse(
      'backend.order',
      sourceOf('backend.order'),
      new Refusal('is set, but backend.bytes is not', help),
    )
  }
  const help = {
    'cluster.members': 'remove one of the two: a node on a shared store has no members',
    'cluster.join': 'remove one of the two: a node on a shared store has no members',
    'transparency.witnesses': 'remove it: a registry on a shared store has no signed log',
    'backend.exchange': 'remove it: a registry on a shared store has no signed log',
  } as const
  for (const key of Object.keys(help) as (keyof typeof help)[]) {
    const value = values[key]
    if (Array.isArray(value) ? value.length > 0 : value !== undefined)
      refuse(key, sourceOf(key), new Refusal('is set, and backend.order too', help[key]))
  }
  return { order, bytes }
}

/** @throws CONFIG_INVALID if clients may use encryption, but a file for it is not set */
function certificateFiles(
  values: ServerValues,
  sourceOf: (key: ServerKey) => Source,
  workFolder: string,
): ServerConfig['tls']['files'] {
  if (values['tls.mode'] === 'off') return undefined
  const path = (key: 'tls.certificate' | 'tls.key') => {
    const value = values[key]
    if (value !== undefined) return absolute(value, sourceOf(key), workFolder)
    const help =
      'name a file in PEM format. `ggen-market cluster certificates` makes certificates for a team that has none'
    return refuse(
      'tls.mode',
      sourceOf('tls.mode'),
      new Refusal(`is ${values['tls.mode']}, but ${key} is not set`, help),
    )
  }
  return { certificate: path('tls.certificate'), key: path('tls.key') }
}

function authorityOf(value: string | undefined, source: Source, workFolder: string): string | undefined {
  return value === undefined || value === 'system' ? value : absolute(value, source, workFolder)
}

/** Returns a store with its absolute path. @throws CONFIG_INVALID if it is in the data folder, which only the node may use */
function outside(
  { name, folder }: StoreConfig,
  dataFolder: string,
  source: Source,
  workFolder: string,
): StoreConfig {
  const path = absolute(folder, source, workFolder)
  const lies = (inner: string, outer: string) => inner === outer || inner.startsWith(join(outer, sep))
  if (lies(path, dataFolder)) {
    const what = `has the folder ${path} for ${name}, which is in the data folder ${dataFolder}`
    refuse('stores', source, new Refusal(what, 'use a folder outside the data folder'))
  }
  return { name, folder: path }
}

/** Returns an absolute path. A path from a file is relative to the folder of that file, any other to the working folder. */
function absolute(folder: string, source: Source, workFolder: string): string {
  return resolve(source.kind === 'file' ? dirname(source.name) : workFolder, folder)
}

function foldersIn(key: ServerKey, value: unknown): readonly string[] {
  if (key === 'stores') return (value as readonly StoreConfig[]).map(({ folder }) => folder)
  return key === 'data.folder' && value !== undefined ? [value as string] : []
}

/** Accepts any existing folder. @throws CONFIG_INVALID if the folder is new and its name was mistyped */
function refuseMistyped(key: ServerKey, folder: string, source: Source, workFolder: string): void {
  const part = mistypedPart(folder)
  if (part === undefined || existsSync(absolute(folder, source, workFolder))) return
  const what = `has the folder ${show(folder)}, which contains ${part} and does not exist`
  const help = 'write the full path; if the name is correct, create the folder first'
  refuse(key, source, new Refusal(what, help))
}
