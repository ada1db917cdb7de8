import { randomBytes } from 'node:crypto'
import type { AccessChange } from '../src/access/access-change.js'
import { parseAccessScope } from '../src/access/access-scope.js'
import { toAccountName } from '../src/access/account-name.js'
import { MarketplaceBuilder } from '../src/compose/marketplace-builder.js'
import { parsePackageId } from '../src/model/package-id.js'
import { Ed25519Signer } from '../src/trust/signer.js'
import { formatToken } from '../src/trust/token-text.js'
import type { Bed } from './bed.js'
import { type Figure, ratioFigure } from './figure.js'
import { startGateway } from './gateway.js'
import { load, rounds } from './load.js'
import { claim, makeCluster, type NodeCluster } from './nodes.js'
import { NpmClient, npmArchive } from './npm-client.js'
import { benchSigner, metadataOf } from './registration.js'

const COMPANY = { accounts: 5_000, teams: 200, restricted: 100 }
const ALONE = { accounts: 1, teams: 0, restricted: 0 }
/** Spread evenly over twice as many scopes as the company restricts. */
const PACKAGES = 4_000
const SCOPES = 2 * COMPANY.restricted
const SPELL = { inFlight: 64, forMs: 3_000 }
const CALLS = {
  open: 'Get of an open package',
  restricted: 'Get of a restricted package',
  search: 'Search for an open package, always another one',
  anySearch: 'Search for any package, so that half of them find nothing exact',
  document: 'npm document of a restricted package',
} as const
type Calls = Record<keyof typeof CALLS, (n: number) => Promise<unknown>>

/** The same calls of one reader in two private registries with the same packages. One has a company in it. */
export async function teams(bed: Bed): Promise<Figure[]> {
  const ends: (() => unknown)[] = []
  try {
    const company = await makeCluster()
    ends.push(() => company.close())
    await company.start()
    const [many, one] = [await fill(company, COMPANY, ends), await fill(await bed.cluster(), ALONE, ends)]
    const figures: Figure[] = []
    for (const call of Object.keys(CALLS) as (keyof Calls)[]) {
      const results = await rounds(bed.rounds, async () => ({
        one: (await load(SPELL, one[call])).perSecond,
        many: (await load(SPELL, many[call])).perSecond,
      }))
      const floor = { name: 'without teams', values: results.map((each) => each.one) }
      const values = results.map((each) => each.many)
      figures.push(ratioFigure(CALLS[call], 'calls/s', values, floor, { kind: 'ratio at least', of: 0.9 }))
    }
    return figures
  } finally {
    for (const end of ends.reverse()) await end()
  }
}

/** Returns the calls of the first account. Of the restricted scopes, its team has only the first. */
async function fill(cluster: NodeCluster, size: typeof COMPANY, ends: (() => unknown)[]): Promise<Calls> {
  const leader = await cluster.leader()
  await using admin = await claim(leader)
  const change = (change: AccessChange) => admin.access.change(benchSigner, change)
  const times = (callsMax: number, call: (n: number) => Promise<unknown>) =>
    load({ inFlight: 16, forMs: Number.POSITIVE_INFINITY, callsMax }, call)
  const [person, team] = [
    (n: number) => toAccountName(`user-${n}`),
    (n: number) => toAccountName(`team-${n}`),
  ]
  const scopeOf = (n: number) => parseAccessScope(`scope-${n}/`)
  const idOf = (n: number) => parsePackageId(`scope-${n % SCOPES}/part-${n}@1.0.0`)
  const gateway = await startGateway(cluster)
  ends.push(gateway.stop)

  await change({ action: 'setAccessMode', mode: 'private' })
  await times(PACKAGES, (n) =>
    admin.register({ metadata: { ...metadataOf('part', n), id: idOf(n) }, signers: [benchSigner] }),
  )
  const [seed, adminSeed] = [randomBytes(32), randomBytes(32)]
  const keyOf = (seed: Uint8Array) => ({ publicKey: Ed25519Signer.fromSeed(seed).publicKey })
  await change({ action: 'addKey', name: toAccountName('bench'), ...keyOf(adminSeed) })
  const archive = await npmArchive('@scope-0/web', '1.0.0', 100)
  await new NpmClient(`${gateway.address}/npm`, formatToken(adminSeed)).publish(
    '@scope-0/web',
    '1.0.0',
    archive,
  )
  await times(size.teams, async (n) => {
    await change({ action: 'createTeam', name: team(n) })
    await change({ action: 'grantRole', name: team(n), role: 'publisher', scope: scopeOf(n % SCOPES) })
  })
  await times(size.accounts, async (n) => {
    const name = person(n)
    await change({ action: 'addAccount', name, kind: 'person', ...keyOf(n === 0 ? seed : randomBytes(32)) })
    if (size.teams === 0) await change({ action: 'grantRole', name, role: 'reader', scope: {} })
    else await change({ action: 'addTeamMember', team: team(n % size.teams), name })
  })
  await change({ action: 'confirmBackups' })
  await times(size.restricted, (n) => change({ action: 'restrictScope', scope: scopeOf(n) }))

  // Each segment adds to the cost of a search, and their number depends on how long the filling took.
  await (await admin.searchEngine()).optimize()

  const builder = new MarketplaceBuilder().withCluster([leader.client])
  const client = builder.withIdentity(Ed25519Signer.fromSeed(seed)).build()
  ends.push(() => client.close())
  const npm = new NpmClient(`${gateway.address}/npm`, formatToken(seed))
  let [searches, anySearches] = [0, 0]
  const open = Array.from({ length: PACKAGES }, (_, n) => n).filter((n) => n % SCOPES >= COMPANY.restricted)
  return {
    open: () => client.get(idOf(SCOPES - 1)),
    restricted: () => client.get(idOf(0)),
    // The size of the page keeps a text that comes again from being cached.
    search: () => {
      const at = searches++
      const pageSize = 10 + Math.floor(at / open.length)
      return client.search({ query: `template part-${open[at % open.length]}`, pageSize })
    },
    anySearch: () => client.search({ query: `template part-${anySearches++}`, pageSize: 20 }),
    document: () => npm.get('/@scope-0%2fweb'),
  }
}
