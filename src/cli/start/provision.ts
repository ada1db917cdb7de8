import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { AccessChange } from '../../access/access-change.js'
import type { AccountName } from '../../access/account-name.js'
import type { AccessMode } from '../../access/mode.js'
import { ONE_TIME_CLUSTER_VERSION } from '../../access/one-time-token.js'
import { toUpstreamName, toUpstreamUrl } from '../../access/upstream/upstream.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { parsePatternArgument } from '../../client/typed-upstream.js'
import { socketEndpoint } from '../../model/address.js'
import { MarketplaceError, undefinedOn } from '../../model/error.js'
import { CLAIM_SECRET_FILE } from '../../server/claim-secret.js'
import type { RunningServer } from '../../server.js'
import { Ed25519Signer } from '../../trust/signer.js'
import { formatToken } from '../../trust/token-text.js'
import type { CommandContext } from '../command-context.js'
import { type DefaultRegistry, setDefaultRegistry } from '../default-registry.js'
import { clientOf } from '../registry-place.js'
import type { StartPlan } from './start-settings.js'
import { userName } from './this-machine.js'

export const LINK_MS = 10 * 60_000
const CALL_MS = 10_000
const LOOK_MS = 20

const UPSTREAMS = [
  { name: 'npmjs', protocol: 'npm', url: 'https://registry.npmjs.org' },
  { name: 'crates-io', protocol: 'cargo', url: 'https://index.crates.io' },
  { name: 'pypi', protocol: 'pypi', url: 'https://pypi.org/simple' },
] as const

/** What was set up before the gateway took its first request. */
export interface Provisioned {
  readonly mode: AccessMode
  /** Set if the user is an admin, and the registry or its address is new. */
  readonly admin?: { readonly name: AccountName; readonly keyPath: string }
  /** Secret of a sign-in link. There is one only if a terminal shows it. */
  readonly linkToken?: string
  readonly registry?: DefaultRegistry
}

/**
 * Makes the user the admin of a new registry, and the registry private if others can reach it. Each step is idempotent, so the next start
 * finishes what an interrupted one left.
 * @throws NOT_ALLOWED if the registry is open to the network, and the user cannot change that
 */
export async function provision(
  context: CommandContext,
  plan: StartPlan,
  server: RunningServer,
  signal: AbortSignal,
): Promise<Provisioned> {
  // A socket file needs no TLS, whatever the settings say.
  const folder = await mkdtemp(join(tmpdir(), 'ggen-market-'))
  try {
    await server.listenLocally(join(folder, 'node'))
    const place = { endpoints: [socketEndpoint(join(folder, 'node'))], authority: undefined }
    const connect = (signer?: Ed25519Signer) =>
      clientOf(
        { ...place, identity: signer && { signer, clusterId: undefined } },
        CALL_MS,
        {},
        context.output,
      )
    return await provisionWith(context, plan, connect, signal)
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

async function provisionWith(
  context: CommandContext,
  plan: StartPlan,
  connect: (signer?: Ed25519Signer) => MarketplaceClient,
  signal: AbortSignal,
): Promise<Provisioned> {
  const { config, localUrl, url, former } = plan
  const { claimed, clusterId, mode: found } = await untilAnswered(connect, signal)
  const mode = plan.isNewlyExposed || (plan.isExposed && found === 'open') ? 'private' : found
  const isNew = !claimed || existsSync(plan.welcomeFile)
  const isReaddressed = former !== undefined && (former.url !== url || former.localUrl !== localUrl)
  const needsAdmin = isNew || isReaddressed || mode !== found || plan.addsUpstreams || plan.isMoved
  const named =
    (await context.logins.keyAt(clusterId)) ??
    (isNew ? context.shell.env.GGEN_MARKET_KEY || undefined : undefined)
  const stored = needsAdmin && (isNew || named !== undefined) ? await context.keys.find(named) : undefined
  const key = claimed ? stored : (stored ?? (await context.keys.generate()))
  if (key !== undefined && (isNew || isReaddressed)) {
    const login = { clusterId, key: key.path, publicUrl: config.gateway?.publicUrl }
    await context.logins.add([localUrl, url, config.listen.client], login)
  }
  await using client = connect(key?.signer)
  const change = async (what: AccessChange, secret?: string) => {
    if (key === undefined) throw notLoggedIn(what.action === 'setAccessMode')
    await client.access.change(key.signer, what, secret)
  }
  if (!claimed) {
    const secret = await readFile(join(config.dataFolder, CLAIM_SECRET_FILE), 'utf8')
    await change({ action: 'claimRegistry', name: userName(context.shell.env) }, secret.trim())
  }
  if (mode !== found) await change({ action: 'setAccessMode', mode })
  if (plan.addsUpstreams) for (const each of await missingUpstreams(client)) await change(each)
  if (plan.isMoved) await move(context, plan, client)
  // A later start leaves the default alone, unless it has changed the port of that default.
  const wasDefault = former?.localUrl !== localUrl && isDefault(context, former?.localUrl)
  const registry =
    isNew || wasDefault ? { registry: await setDefaultRegistry(context.shell, [localUrl]) } : {}
  const me =
    key && (isNew || former?.url !== url)
      ? await client.access.whoAmI().catch(undefinedOn('KEY_REVOKED'))
      : undefined
  if (key === undefined || !me?.roles.some(({ role }) => role === 'admin')) return { mode, ...registry }
  const name = me.account as AccountName
  const done = { mode, admin: { name, keyPath: key.path }, ...registry }
  // After a restore, tokens wait for a confirmation, which comes first.
  if (context.shell.stdout.isTTY !== true || context.output.json || plan.isRestored) return done
  while (!signal.aborted && ((await client.clusterStatus()).clusterVersion ?? 0) < ONE_TIME_CLUSTER_VERSION)
    await pause(LOOK_MS)
  const seed = randomBytes(32)
  const token = { role: 'reader', scope: {}, label: 'sign-in link', purpose: 'link' } as const
  const { publicKey } = Ed25519Signer.fromSeed(seed)
  await change({ action: 'createToken', name, publicKey, untilMs: Date.now() + LINK_MS, ...token })
  return { ...done, linkToken: formatToken(seed) }
}

/** Waits until the node has caught up. */
async function untilAnswered(connect: () => MarketplaceClient, signal: AbortSignal) {
  await using client = connect()
  for (;;) {
    try {
      // `whoAmI` tells anonymous callers what this node has applied, so a linearizable read goes first.
      await client.upstreams.list().catch(undefinedOn('CALLER_UNKNOWN'))
      return await client.access.whoAmI()
    } catch (error) {
      const mayPass =
        error instanceof MarketplaceError && /^(UNAVAILABLE|DEADLINE_EXCEEDED)$/.test(error.code)
      if (!mayPass || signal.aborted) throw error
    }
  }
}

async function missingUpstreams(client: MarketplaceClient): Promise<AccessChange[]> {
  const { upstreams } = await client.upstreams.list()
  return UPSTREAMS.filter(
    (each) => !upstreams.some(({ name, url }) => name === each.name || url === each.url),
  ).map(({ name, protocol, url }) => ({
    action: 'setUpstream',
    upstream: toUpstreamName(name, '--upstreams'),
    protocol,
    url: toUpstreamUrl(url, false, '--upstreams'),
    mayBePrivate: false,
    packages: [parsePatternArgument('*', '--upstreams')],
  }))
}

/** The node serves even if this fails: it reaches the others, and only they cannot reach it. */
async function move({ output }: CommandContext, { config }: StartPlan, client: MarketplaceClient) {
  const { nodeId, listen } = config
  await client.addPeer(nodeId, listen.peer, { move: true }).catch((error: unknown) => {
    if (!(error instanceof MarketplaceError)) throw error
    output.note(`warning: the cluster does not know the new address of this node: ${error.message}`)
    output.note(`  as an admin, run: ggen-market cluster add ${nodeId}=${listen.peer} --move`)
  })
}

function isDefault(context: CommandContext, url: string | undefined): boolean {
  return context.hasCluster && context.endpoints().join() === url
}

function notLoggedIn(isOfMode: boolean): MarketplaceError {
  return new MarketplaceError({
    reason: 'NOT_ALLOWED',
    message: `${isOfMode ? 'the registry must be private before it listens on the network. That' : '--upstreams'} needs an admin, and this user is not logged in`,
    help: isOfMode
      ? 'start it as the user who started it first, or let an admin run `ggen-market access mode private`'
      : 'leave it out here: upstreams count for the whole cluster, and an admin adds them once',
  })
}
