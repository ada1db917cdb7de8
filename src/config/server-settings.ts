import { toNodeId } from '../model/node-id.js'
import {
  aliasesSetting,
  readCache,
  readClientSecrets,
  readProxies,
  readPublicUrl,
} from './gateway-setting.js'
import { membersSetting } from './member-setting.js'
import { pluginsSetting } from './plugins-setting.js'
import {
  address,
  addresses,
  fraction,
  oneOf,
  orRefusal,
  Refusal,
  type Setting,
  text,
  wholeNumber,
} from './setting.js'
import { storesSetting } from './stores-setting.js'
import { readCollector } from './tracing-setting.js'
import { witnessesSetting } from './witnesses-setting.js'

const MIB = 1024 * 1024

/**
 * All settings of a node. File keys, variables, flags, help texts and defaults all come from this table. The key `raft.tickMs` is
 * `tickMs` under `[raft]` in the file and `GGEN_MARKET_RAFT_TICK_MS` in the environment.
 */
export const SERVER_SETTINGS = {
  'node.id': text({
    default: undefined,
    help: 'id of this node, one of the members',
    check: (given) =>
      orRefusal(
        () => toNodeId(given),
        () => `is ${JSON.stringify(given)}`,
      ),
  }),
  'data.folder': text({ default: undefined, help: 'folder for all data of this node' }),
  'backend.order': text({
    default: undefined,
    secret: true,
    help: 'address of a store that puts the commands of the registry in order, such as postgres://USER@HOST/DATABASE. Then the node needs no other members',
  }),
  'backend.bytes': text({
    default: undefined,
    secret: true,
    help: 'address of a store for the files of packages, such as s3://BUCKET, which all nodes share. Without backend.order, it is tiered storage behind the disks of the nodes',
  }),
  'backend.exchange': text({
    default: undefined,
    secret: true,
    help: 'address at which this node exchanges package files with mirrors that nobody has to trust, such as libp2p://0.0.0.0:7901?peer=HOST:7901. Default: none',
  }),
  'listen.client': address({
    default: '127.0.0.1:7401',
    help: 'address (host:port) to listen on for clients, gRPC',
  }),
  'listen.peer': address({
    default: '127.0.0.1:7501',
    help: 'address (host:port) to listen on for the other members, gRPC',
  }),
  'listen.http': address({
    default: '127.0.0.1:7601',
    help: 'address (host:port) to listen on for /healthz, /readyz and /metrics, HTTP',
  }),
  'listen.gateway': address({
    default: undefined,
    help: 'address (host:port) to listen on for npm, cargo and the HTTP API; encrypted if tls.certificate is set. Default: the node serves none of them',
  }),
  'gateway.publicUrl': text({
    default: undefined,
    help: 'address at which npm and cargo reach the gateway, such as https://packages.example.org; lock files keep it. Default: localhost with the port of listen.gateway',
    check: readPublicUrl,
  }),
  'gateway.aliases': aliasesSetting,
  'gateway.trustedProxies': text({
    default: undefined,
    help: 'addresses or networks of proxies in front of the gateway, separated by commas, whose X-Forwarded headers are trusted',
    check: readProxies,
  }),
  'gateway.cache': text({
    default: undefined,
    secret: true,
    help: 'address of a Redis that gateways share as a cache: redis://HOST:PORT, or rediss:// with encryption. Default: none',
    check: readCache,
  }),
  'gateway.clientSecrets': text({
    default: undefined,
    secret: true,
    help: 'for SSO, if `sso set` has given the nodes no secret: OAuth client and secret as CLIENT_ID=SECRET, several separated by spaces',
    check: (given) => {
      readClientSecrets(given)
      return given
    },
  }),
  'advertise.client': address({
    default: undefined,
    help: 'address (host:port) at which clients reach this node (default: its client address in the member list, else listen.client)',
  }),
  'tls.mode': oneOf({
    words: ['off', 'prefer', 'require'],
    default: 'off',
    help: 'encryption for clients. off: plain text only. prefer: clients choose. require: plain text is refused, also from other members',
  }),
  'tls.members': oneOf({
    words: ['prefer', 'require'],
    default: 'prefer',
    help: 'encryption between members, which needs no certificate. prefer: an older release may use plain text until all members are upgraded, unless tls.mode is require',
  }),
  'tls.certificate': text({
    default: undefined,
    help: 'file with the certificate that this node shows to clients (PEM), read again when it changes',
  }),
  'tls.key': text({ default: undefined, help: 'file with the private key of the certificate (PEM)' }),
  'tls.ca': text({
    default: undefined,
    help: 'file with the CA certificate (PEM) of the nodes in --join, if they encrypt; system: one that this machine trusts',
  }),
  'cluster.token': text({
    default: undefined,
    secret: true,
    help: 'text of 8 to 256 characters, the same on all members; the cluster id is derived from it and the member list',
    check: (given) => {
      if (given.length >= 8 && given.length <= 256) return given
      throw new Refusal(`has ${given.length} characters`, 'use 8 to 256 characters')
    },
  }),
  'cluster.members': membersSetting,
  'cluster.join': addresses({
    help: 'client addresses (host:port,host:port) of the cluster to join, for a new node with an empty data folder; with cluster.members too, the node founds the cluster if there is none',
  }),
  'cluster.mirror': oneOf({
    words: ['off', 'asked', 'ahead'],
    default: 'off',
    help: 'whether this node is a mirror near its users, which never votes and answers reads by itself. asked: it fetches package files when somebody wants them. ahead: it has all of them',
  }),
  'cluster.joinToken': text({
    default: undefined,
    secret: true,
    help: 'token of an account that can read, for a new node that joins a private cluster; only needed until it is a member',
  }),
  'access.callsPerSecond': wholeNumber({
    default: 0,
    min: 0,
    max: 1_000_000,
    help: 'rate limit: most calls a second of one key, or of one anonymous address, at this node; 0: no limit',
  }),
  'log.level': oneOf({
    words: ['debug', 'info', 'warn', 'error'],
    default: 'info',
    help: 'lowest level to log: debug, info, warn or error',
  }),
  'tracing.endpoint': text({
    default: undefined,
    help: 'address of a collector for traces, OTLP over HTTP, such as http://127.0.0.1:4318. OTEL_EXPORTER_OTLP_ENDPOINT sets it too. Default: no traces',
    sharedVariable: 'OTEL_EXPORTER_OTLP_ENDPOINT',
    check: readCollector,
  }),
  'tracing.ratio': fraction({
    default: 1,
    help: 'part of the calls to trace, 0 to 1, unless the caller has decided. OTEL_TRACES_SAMPLER_ARG sets it too',
    sharedVariable: 'OTEL_TRACES_SAMPLER_ARG',
  }),
  'raft.tickMs': wholeNumber({
    default: 50,
    min: 5,
    max: 1_000,
    help: 'length of one tick of the Raft clock, in milliseconds',
  }),
  'raft.electionTicks': wholeNumber({
    default: 8,
    min: 3,
    max: 1_000,
    help: 'shortest election timeout, in ticks; the longest is twice that',
  }),
  'raft.heartbeatTicks': wholeNumber({
    default: 2,
    min: 1,
    max: 100,
    help: 'interval between heartbeats of the leader, in ticks',
  }),
  'raft.reads': oneOf({
    words: ['read-index', 'lease'],
    default: 'read-index',
    help: "how the leader confirms that a read is up to date; the same on all members. read-index: it asks a majority each time. lease: one round of answers stays valid for most of an election timeout. This is safe only if no member's clock runs more than a tenth faster than the leader's",
  }),
  'raft.priority': wholeNumber({
    default: 10,
    min: 1,
    max: 10,
    help: 'priority of this node in elections, 1 to 10; each step below 10 adds half an election timeout to its wait for a leader',
  }),
  'wal.segmentBytes': wholeNumber({
    default: 64 * MIB,
    min: 1 * MIB,
    max: 1024 * MIB,
    help: 'size of one file of the write-ahead log, in bytes',
  }),
  'state.flushMs': wholeNumber({
    default: 25,
    min: 1,
    max: 600_000,
    help: 'longest delay until stale reads and watches on this node see a committed change, in milliseconds. Other reads flush it at once',
  }),
  'compaction.entries': wholeNumber({
    default: 10_000,
    min: 100,
    max: 100_000_000,
    help: 'log entries, beyond compaction.tailEntries, that trigger a compaction. A node holds its whole log in memory',
  }),
  'compaction.bytes': wholeNumber({
    default: 32 * MIB,
    min: 1 * MIB,
    max: 64 * 1024 * MIB,
    help: 'bytes of log, beyond the kept tail, that trigger a compaction',
  }),
  'compaction.tailEntries': wholeNumber({
    default: 10_000,
    min: 0,
    max: 100_000_000,
    help: 'log entries kept after a compaction, so that followers that are behind do not need a full snapshot',
  }),
  'snapshots.bytesPerSecondMax': wholeNumber({
    default: 64 * MIB,
    min: 0,
    max: 64 * 1024 * MIB,
    help: 'limit for the snapshots that this node sends, in bytes per second for all members together; 0 means no limit',
  }),
  'search.commitMs': wholeNumber({
    default: 1_000,
    min: 10,
    max: 600_000,
    help: 'longest delay until searches see a change, in milliseconds',
  }),
  'blobs.diskBytesMax': wholeNumber({
    default: 0,
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    help: 'most bytes of package files on the disk of this node. Beyond it, the least recently used stay in backend.bytes alone. 0: no limit',
  }),
  'blobs.diskWritesMax': wholeNumber({
    default: 2,
    min: 1,
    max: 64,
    help: 'package files written to disk at the same time; a low number leaves the disk free for the log',
  }),
  'transparency.witnesses': witnessesSetting,
  stores: storesSetting,
  plugins: pluginsSetting,
  'stop.graceMs': wholeNumber({
    default: 5_000,
    min: 0,
    max: 600_000,
    help: 'time for calls in progress to finish when the node stops, in milliseconds',
  }),
  'stop.drainMs': wholeNumber({
    default: 30_000,
    min: 0,
    max: 600_000,
    help: 'time for uploads and downloads at the gateway to finish when it stops, in milliseconds. Its node serves until then',
  }),
} as const

export type ServerKey = keyof typeof SERVER_SETTINGS
export type ServerValues = {
  readonly [Key in ServerKey]: (typeof SERVER_SETTINGS)[Key] extends Setting<infer Value> ? Value : never
}

/** Settings of the command line. They are in the same file as those of the node. */
export const CLIENT_SETTINGS = {
  'client.endpoints': text({
    default: undefined,
    help: 'registry to use: its URL, or client addresses of its nodes (host:port), separated by commas',
  }),
  'client.ca': text({
    default: undefined,
    help: 'encrypt connections, and accept nodes whose certificate was signed by the CA in this file (PEM); system: by one that this machine trusts',
  }),
  'client.witnesses': text({
    default: undefined,
    help: 'verifier keys of outside witnesses, separated by commas. What they have not signed in the transparency log is not installed',
  }),
  'client.witnessesMin': text({
    default: undefined,
    help: 'how many of client.witnesses must have signed; default: 1',
  }),
} as const

/** Flags of `ggen-market serve` and the keys that they set. `--member`, `--store` and `--plugin` may be repeated. */
export const SERVE_FLAGS = {
  '--node-id': 'node.id',
  '--data': 'data.folder',
  '--listen': 'listen.client',
  '--peer-listen': 'listen.peer',
  '--http-listen': 'listen.http',
  '--gateway-listen': 'listen.gateway',
  '--advertise-client': 'advertise.client',
  '--member': 'cluster.members',
  '--cluster-token': 'cluster.token',
  '--join': 'cluster.join',
  '--mirror': 'cluster.mirror',
  '--order': 'backend.order',
  '--bytes': 'backend.bytes',
  '--exchange': 'backend.exchange',
  '--cache': 'gateway.cache',
  '--store': 'stores',
  '--plugin': 'plugins',
  '--log-level': 'log.level',
} as const satisfies Record<string, ServerKey>

/** `raft.tickMs` → `GGEN_MARKET_RAFT_TICK_MS`. */
export function variableOf(key: string): string {
  return `GGEN_MARKET_${key
    .replace(/\./g, '_')
    .replace(/[A-Z]/g, (letter) => `_${letter}`)
    .toUpperCase()}`
}
