import type { AccessChange } from '../access/access-change.js'
import type { WhoAmI } from '../client/calls/access-answers.js'
import type { MarketplaceClient } from '../client/marketplace-client.js'
import type { GatewayOptions } from '../gateway/gateway.js'
import { MarketplaceError, unlessRefused } from '../model/error.js'
import type { PackageRef } from '../model/package-id.js'
import { isNativeModuleHere } from '../runtime/native-module.js'
import { Ed25519Signer } from '../trust/signer.js'
import { parseToken } from '../trust/token-text.js'
import type { WitnessDemand } from '../trust/transparency/cosignature.js'
import type { BuildKey, BuildNeed } from './build-identity.js'
import { canProveBuild } from './build-token.js'
import { type ClientSources, findAuthority, findEndpoints, noCluster } from './endpoints.js'
import { KeyFolder, type StoredKey } from './key-folder.js'
import { KnownLogs } from './known-logs.js'
import { findWitnessDemand } from './log/witness-demand.js'
import { Logins } from './logins.js'
import { Output } from './output.js'
import { Passphrases } from './passphrase.js'
import type { ClusterPlace, Identity, RegistryPlace } from './registry-place.js'
import type { Sink } from './sink.js'
import { TIMEOUT_SECONDS_DEFAULT } from './time-limit.js'
import { TrustedRoots } from './trusted-roots.js'
import {
  hideFromPackages,
  refuseMistyped,
  refuseUnwritable,
  registryFolder,
  userFolder,
} from './user-folder.js'
import { visibleLine } from './visible-text.js'
import { WrittenMemory } from './written.js'

/** Options that every command has. */
export interface GlobalOptions {
  readonly json?: boolean
  readonly endpoint?: string | undefined
  /** File of the certificate authority, or `system`. */
  readonly ca?: string
  /** Use the registry on this machine, even if a cluster is configured. */
  readonly local?: boolean
  readonly config?: string
  /** Seconds. */
  readonly timeout?: string
}

/** The option of commands that read. */
export interface StaleOption {
  readonly stale?: boolean
}

/** With `--stale`, one node answers from its own state, which may be behind. Otherwise a read sees every write acknowledged before it. */
export function readDemand({ stale }: StaleOption): { readonly consistency?: 'stale' } {
  return stale === true ? { consistency: 'stale' } : {}
}

/** The environment that a command runs in. */
export interface Shell {
  readonly env: Readonly<Record<string, string | undefined>>
  readonly workFolder: string
  readonly stdout: Sink
  readonly stderr: Sink
  /** The input that `-` stands for; absent if there is none. */
  readonly stdin?: AsyncIterable<Uint8Array> | undefined
  /** Asks the user a question; absent if there is no terminal. A hidden answer does not appear on the screen. */
  readonly ask?: ((question: string, how?: { readonly hidden: boolean }) => Promise<string>) | undefined
  /** Returns the web UI for a gateway; absent if there is none. @param assets folder with the files that its pages load */
  readonly loadPages?: (assets: string) => Promise<GatewayOptions['pages']>
}

/** A key that can sign. */
export interface SigningKey {
  readonly signer: Ed25519Signer
}

/** Returns the key that a token stands for. @throws CONFIG_INVALID */
export function signerOfToken(text: string, field: string): Ed25519Signer {
  return Ed25519Signer.fromSeed(parseToken(text, field))
}

function nameOf(place: RegistryPlace): string {
  return 'endpoints' in place ? place.endpoints.join(', ') : `on this machine, ${place.folder}`
}

function localAndCluster(): MarketplaceError {
  return new MarketplaceError({
    reason: 'CONFIG_INVALID',
    field: '--local',
    message: '--local and --endpoint name two registries',
    help: 'use only one of them',
  })
}

const WITHOUT_NATIVE_MODULE =
  '(no native module for this platform: search runs in memory, and dependencies resolve only if their highest versions fit together)'

/** A mistyped port should not take as long as a cluster that elects a leader. */
const GREETING_SECONDS_DEFAULT = 5
const TIMEOUT_SECONDS_MAX = 3_600

/** Everything that a command works with. */
export class CommandContext {
  readonly output: Output
  readonly passphrases: Passphrases
  readonly keys: KeyFolder
  readonly written: WrittenMemory
  readonly logins: Logins
  readonly trustedRoots: TrustedRoots
  readonly logs: KnownLogs
  #told = false
  /** Who this build is. It signs in once, because its token may count only once. */
  #build: BuildKey | undefined
  #isBuildRefused = false
  #isBuildUntrusted = false

  constructor(
    readonly shell: Shell,
    readonly options: GlobalOptions,
  ) {
    this.output = new Output(shell.stdout, shell.stderr, options.json ?? false)
    refuseMistyped(shell.env)
    const folder = unlessRefused(() => userFolder(shell.env))
    this.passphrases = new Passphrases(shell, this.output.interactive)
    this.keys = new KeyFolder(folder, (path) => this.passphrases.find(path))
    this.written = new WrittenMemory(folder)
    this.logins = new Logins(folder)
    this.trustedRoots = new TrustedRoots(folder)
    this.logs = new KnownLogs(folder)
  }

  /** Returns the context of this command for another registry. */
  at(endpoint: string): CommandContext {
    if (this.options.local === true) throw localAndCluster()
    return new CommandContext(this.shell, { ...this.options, endpoint })
  }

  /** Asks a registry anonymously who it is. A wrong address shows here, before anything is changed. @throws CONFIG_INVALID, UNREACHABLE, UNSUPPORTED */
  async greet(totalMs = this.timeoutMs(GREETING_SECONDS_DEFAULT)): Promise<WhoAmI> {
    const { clientOf } = await import('./registry-place.js')
    const place = { endpoints: this.endpoints(), authority: this.#authority(), identity: undefined }
    await using client = clientOf(place, totalMs, {}, this.output)
    return await client.access.whoAmI()
  }

  /** Runs an action against the configured cluster or the registry on this machine, and remembers the index of its last write. */
  async withClient<T>(
    action: (client: MarketplaceClient) => Promise<T>,
    timeoutSecondsDefault = TIMEOUT_SECONDS_DEFAULT,
  ): Promise<T> {
    return this.#withClient(await this.#place(), this.timeoutMs(timeoutSecondsDefault), action)
  }

  /** Does the same for an action that needs a cluster. @throws CONFIG_INVALID if none is configured */
  async withCluster<T>(
    action: (client: MarketplaceClient) => Promise<T>,
    timeoutSecondsDefault = TIMEOUT_SECONDS_DEFAULT,
    only?: readonly string[],
  ): Promise<T> {
    const place = await this.#cluster(only ?? this.endpoints())
    return this.#withClient(place, this.timeoutMs(timeoutSecondsDefault), action)
  }

  /** Does the same in the name of somebody who may not be logged in. */
  async withIdentity<T>(
    identity: Identity,
    action: (client: MarketplaceClient) => Promise<T>,
    only?: readonly string[],
  ): Promise<T> {
    const place = { ...(await this.#cluster(only ?? this.endpoints())), identity }
    return this.#withClient(place, this.timeoutMs(TIMEOUT_SECONDS_DEFAULT), action)
  }

  /** Does the same, and ends every call, of any kind, after `allMs` in total. */
  async withClusterFor<T>(allMs: number, action: (client: MarketplaceClient) => Promise<T>): Promise<T> {
    return this.#withClient(await this.#cluster(this.endpoints()), allMs, action, { allMs })
  }

  async #withClient<T>(
    place: RegistryPlace,
    totalMs: number,
    action: (client: MarketplaceClient) => Promise<T>,
    limit: { readonly allMs?: number } = {},
  ): Promise<T> {
    const { clientOf } = await import('./registry-place.js')
    await using client = clientOf(place, totalMs, limit, this.output)
    try {
      const result = await action(client)
      this.#tellRegistry(place)
      return result
    } finally {
      const { historyId, index } = client.written
      if (historyId !== undefined) await this.written.add({ historyId, index })
      if ('folder' in place) await hideFromPackages(place.folder)
    }
  }

  /** Names the registry once, even if a command uses several clients. */
  #tellRegistry(place: RegistryPlace): void {
    if (!this.output.json && !this.#told) {
      this.output.note(`(registry ${nameOf(place)})`)
      if ('folder' in place && !isNativeModuleHere()) this.output.note(WITHOUT_NATIVE_MODULE)
    }
    this.#told = true
  }

  /** Returns the addresses of the cluster. @throws CONFIG_INVALID if none is configured */
  endpoints(): readonly string[] {
    const endpoints = this.#endpoints()
    if (endpoints !== undefined) return endpoints
    throw noCluster(this.options.local === true ? ': with --local there are no nodes' : '')
  }

  /** Whether a cluster is configured. @throws CONFIG_INVALID */
  get hasCluster(): boolean {
    return this.#endpoints() !== undefined
  }

  /** Returns the configured cluster, or the one at these addresses. @throws CONFIG_INVALID if there is none */
  clusterPlace(only?: readonly string[]): Promise<ClusterPlace> {
    return this.#cluster(only ?? this.endpoints())
  }

  async #cluster(endpoints: readonly string[]): Promise<ClusterPlace> {
    const authority = this.#authority()
    const place = { endpoints, authority, identity: await this.#identity(endpoints) }
    return { ...place, identity: place.identity ?? (await this.#buildAt(place, { need: 'read' })) }
  }

  /** Signs this build in, if it is one that the registry trusts. @throws CALLER_UNKNOWN, UNREACHABLE */
  async signInBuild(about?: PackageRef): Promise<BuildKey | undefined> {
    const endpoints = this.#endpoints()
    if (endpoints === undefined) return undefined
    const place = { endpoints, authority: this.#authority(), identity: undefined }
    return this.#buildAt(place, { need: 'write', about })
  }

  #authority(): string | undefined {
    return findAuthority({ ...this.sources(), flag: this.options.ca })
  }

  /** Returns which witnesses the user wants on the transparency log. @throws CONFIG_INVALID */
  witnessDemand(): WitnessDemand | undefined {
    return findWitnessDemand(this.sources())
  }

  /** Where the settings of the client come from. */
  sources(): ClientSources {
    const { env, workFolder } = this.shell
    return { configFile: this.options.config, env, workFolder }
  }

  async #buildAt(place: ClusterPlace, need: BuildNeed): Promise<BuildKey | undefined> {
    const { env } = this.shell
    if (this.#build !== undefined || this.#isBuildRefused || !canProveBuild(env)) return this.#build
    const { clientOf } = await import('./registry-place.js')
    await using client = clientOf(place, this.timeoutMs(TIMEOUT_SECONDS_DEFAULT), {}, this.output)
    const { signInBuild } = await import('./build-identity.js')
    const signedIn = await signInBuild(client, env, this.output, need)
    this.#isBuildUntrusted = signedIn === 'untrusted'
    this.#build = signedIn === 'untrusted' ? undefined : signedIn
    this.#isBuildRefused = this.#build === undefined && need.need === 'write'
    return this.#build
  }

  /** Returns who the user is at a cluster: the token in GGEN_MARKET_TOKEN, or the login. @throws CONFIG_INVALID, KEY_NOT_FOUND */
  async #identity(endpoints: readonly string[]): Promise<Identity | undefined> {
    const { GGEN_MARKET_TOKEN: token = '' } = this.shell.env
    if (token.trim() !== '')
      return { signer: signerOfToken(token, 'GGEN_MARKET_TOKEN'), clusterId: undefined }
    const login = await this.logins.find(endpoints)
    if (login === undefined) return undefined
    const { clusterId } = login
    if (login.token !== undefined) return { signer: signerOfToken(login.token, 'logins.json'), clusterId }
    const key = await this.keys.find(login.key)
    return key && { signer: key.signer, clusterId }
  }

  /** Returns the registry that the command works on. @throws CONFIG_INVALID */
  async #place(): Promise<RegistryPlace> {
    const endpoints = this.#endpoints()
    if (endpoints !== undefined) return this.#cluster(endpoints)
    const folder = registryFolder(this.shell.env)
    refuseUnwritable(folder)
    return { folder }
  }

  /** Returns the addresses of the cluster, if one is configured. @throws CONFIG_INVALID */
  #endpoints(): readonly string[] | undefined {
    const { endpoint: flag, local = false } = this.options
    if (local && flag !== undefined) throw localAndCluster()
    return local ? undefined : findEndpoints({ ...this.sources(), flag })
  }

  /** Asks the user a yes-or-no question. Returns undefined if there is no terminal. */
  async confirm(question: string): Promise<boolean | undefined> {
    if (!this.output.interactive) return undefined
    const answer = await this.shell.ask?.(`${visibleLine(question)} [y/N] `)
    return answer === undefined ? undefined : /^y(es)?$/i.test(answer.trim())
  }

  /**
   * Returns the named key, else the key in GGEN_MARKET_KEY, else the one that the user is logged in with, else that of this build, else the
   * default key. Returns undefined if there is no key yet.
   * @param about the package that will be published. Some accounts trust a build for a part of their packages
   * @throws KEY_NOT_FOUND, FILE_INVALID
   */
  async findKey(named: string | undefined, about?: PackageRef): Promise<SigningKey | undefined> {
    const chosen = named ?? (this.shell.env.GGEN_MARKET_KEY || undefined)
    const endpoints = chosen === undefined ? this.#endpoints() : undefined
    const identity = endpoints && ((await this.#identity(endpoints)) ?? (await this.signInBuild(about)))
    return identity ?? this.keys.find(chosen)
  }

  /** Returns one of the user's keys on this machine, and makes one if there is none. @throws KEY_NOT_FOUND, FILE_INVALID, CALLER_UNKNOWN */
  async ownKey(named: string | undefined): Promise<StoredKey> {
    return (await this.keys.find(named ?? (this.shell.env.GGEN_MARKET_KEY || undefined))) ?? this.#makeKey()
  }

  /**
   * Returns the key to sign with, as {@link findKey} does. With `make`, creates one if there is none.
   * @throws KEY_NOT_FOUND, FILE_INVALID; CALLER_UNKNOWN in a build that no account trusts
   */
  async signingKey(named: string | undefined, options: { readonly make: boolean }): Promise<SigningKey> {
    const known = await this.findKey(named)
    if (known !== undefined) return known
    if (!options.make) {
      throw new MarketplaceError({
        reason: 'KEY_NOT_FOUND',
        field: '--key',
        message: 'you have no signing key',
        help:
          'set GGEN_MARKET_KEY to a key that you have, or create one with `ggen-market keys generate`. ' +
          'For packages that another tool published, pipe its token into `ggen-market login --token`',
      })
    }
    return this.#makeKey()
  }

  /** Signs a change to access with the user's key, and sends it to the cluster. @throws KEY_NOT_FOUND */
  async changeAccess(change: AccessChange): Promise<{ readonly changed: boolean; readonly index: number }> {
    const { signer } = await this.signingKey(undefined, { make: false })
    return this.withCluster(({ access }) => access.change(signer, change))
  }

  async #makeKey(): Promise<StoredKey> {
    // The key would be lost with the machine of the build, and would own the names that it published.
    if (this.#isBuildUntrusted)
      throw new MarketplaceError({
        reason: 'CALLER_UNKNOWN',
        message: 'this CI job has no key to sign with',
        help: 'let an account trust it with `ggen-market access trust`, or set GGEN_MARKET_TOKEN',
      })
    const made = await this.keys.generate()
    this.output.note(`created your signing key ${made.signer.keyId} in ${made.path}`)
    this.output.note(
      'back it up: you need it to publish new versions, and anyone who has it can publish in your name',
    )
    return made
  }

  /** Returns `--timeout` in milliseconds, or the default. @throws INVALID_ARGUMENT */
  timeoutMs(secondsDefault: number): number {
    const { timeout } = this.options
    if (timeout === undefined) return secondsDefault * 1_000
    const seconds = Number(timeout)
    if (Number.isFinite(seconds) && seconds > 0 && seconds <= TIMEOUT_SECONDS_MAX) return seconds * 1_000
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: '--timeout',
      message: `invalid --timeout ${JSON.stringify(timeout)}`,
      help: `use a number of seconds, up to ${TIMEOUT_SECONDS_MAX}`,
    })
  }
}
