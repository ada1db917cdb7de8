// An admin who takes versions down and lets the upstream cache evict, while other versions share their files. At the end, all files that
// a version needs download at every node, and no file of any data folder has the bytes of the others.
import { createHash } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { PATIENT } from './chaos-client.mjs'
import { newBuilder } from './encryption.mjs'
import { claim, operator } from './identity.mjs'
import { findMarked, markedArchive, markedReadme } from './marked-files.mjs'
import { SmallUpstream, UPSTREAM_VERSION } from './small-upstream.mjs'

const BYTES_MAX = 20_000
const LARGE_BYTES_MAX = 2_000_000
/** Longest time between two steps of a story. */
const PAUSE_MS = 1_500
/** For one request, through all faults. Also for the last eviction, and for the sweeper, whose longest pause is a minute. */
const PATIENCE_MS = 120_000
/** No fault makes these out of a correct request. */
const WRONG = ['INTERNAL', 'INVALID_ARGUMENT', 'HASH_MISMATCH', 'PURGED']

export class ChaosRemover {
  /** Downloads of versions that were not taken down, which failed at the end. */
  lostFiles = 0
  #stopped = false
  #made = 0
  #limitBytes = 1
  /** Versions that were stored: `{ target, archive, readme, isTakenDown, wasEvicted }`. */
  #versions = []

  constructor({ cluster, random, recorder }) {
    this.cluster = cluster
    this.random = random
    this.recorder = recorder
    this.client = clientOf(cluster.endpoints)
  }

  async start() {
    const first = clientOf(this.cluster.endpoints.slice(0, 1))
    await claim(this.cluster, first).finally(() => first.close())
    this.upstream = await SmallUpstream.listen(await this.cluster.hostAddress())
    const upstream = { upstream: 'small', protocol: 'npm', url: this.upstream.url, mayBePrivate: true }
    await this.#change({ action: 'setUpstream', ...upstream, packages: ['cached-*'] })
  }

  stop() {
    this.#stopped = true
  }

  async close() {
    this.upstream?.close()
    await this.client.close()
  }

  /** Works until it is told to stop. */
  async run() {
    const stories = [
      () => this.#shareReadme(),
      (round) => this.#shareArchive(round > 0),
      () => this.#evictAndFetch(),
    ]
    await Promise.all(
      stories.map(async (story) => {
        for (let round = 0; round === 0 || !this.#stopped; round++) await story(round)
      }),
    )
  }

  /** Once all faults are over. @returns a line for the report */
  async judge() {
    const hasEvicted = async () => {
      await this.#evictAndFetch()
      return this.#versions.some(({ wasEvicted }) => wasEvicted)
    }
    if (!(await until(hasEvicted))) this.recorder.violate('no cached version is evicted')
    const live = this.#versions.filter(({ isTakenDown }) => !isTakenDown)
    const liveFiles = new Set(live.flatMap(filesOf))
    const secrets = [...new Set(this.#versions.flatMap(filesOf))].filter((file) => !liveFiles.has(file))
    const ownFiles = live.filter(({ readme }) => readme !== undefined).flatMap(filesOf)
    for (const node of this.cluster.nodes) {
      const client = clientOf([node.client])
      for (const version of this.#versions) await this.#checkVersion(client, node, version)
      await client.close()
      await this.#searchFolder(node, secrets, ownFiles)
    }
    const evicted = this.#versions.filter(({ wasEvicted }) => wasEvicted).length
    return `${this.#versions.length - live.length} versions taken down, ${evicted} evicted and fetched again; searched for ${secrets.length} secrets, downloaded ${liveFiles.size} files`
  }

  /** The next version has the same readme, and is published before the takedown or during it. */
  async #shareReadme() {
    const first = await this.#publish()
    await this.#pause()
    const next = this.#publish(first.readme)
    if (this.random.chance(500)) await next
    const [second] = await Promise.all([next, this.#takeDown(first)])
    await this.#pause()
    if (this.random.chance(600)) await this.#takeDown(second)
  }

  /** The upstream has the archive of a version of this registry. One of them is taken down, or both. */
  async #shareArchive(mayTakeBoth) {
    const own = await this.#publish()
    const cached = { target: cachedTarget(`cached-${this.#made++}`), archive: own.archive }
    this.upstream.archives.set(cached.target.name, own.archive.bytes)
    await this.#patiently('fetch', () => this.#fetchUntilKept(cached))
    this.#versions.push(cached)
    await this.#pause()
    await this.#takeDown(cached)
    await this.#pause()
    if (mayTakeBoth && this.random.chance(500)) await this.#takeDown(own)
  }

  /** Each change of the limit makes the leader evict all that is cached. */
  async #evictAndFetch() {
    const target = cachedTarget(`cached-${this.#made++}`)
    const cached = { target, archive: await this.#newArchive(target.name), wasEvicted: false }
    this.upstream.archives.set(target.name, cached.archive.bytes)
    await this.#patiently('fetch', () => this.#fetchUntilKept(cached))
    this.#versions.push(cached)
    await this.#change({ action: 'setUpstreamCacheLimit', sizeBytesMax: ++this.#limitBytes })
    await pause(PAUSE_MS * 2)
    const kept = await this.#patiently('cache', () => this.#keptNames())
    for (const version of this.#versions) {
      if (version.wasEvicted !== false || kept.includes(version.target.name)) continue
      version.wasEvicted = true
      await this.#patiently('fetch', () => this.#fetchUntilKept(version))
      if (this.random.chance(300)) await this.#takeDown(version)
    }
  }

  /** A node answers with a small archive before it has stored it. */
  async #fetchUntilKept({ target }) {
    do await this.client.upstreams.fetch('npm', target.name, target.version)
    while (!(await this.#keptNames()).includes(target.name))
  }

  async #keptNames() {
    const { evictable } = await this.client.upstreams.cache({ sizeBytesMax: 1 })
    return evictable.map(({ name }) => name)
  }

  #newArchive(name) {
    const { random } = this
    const sizeBytes = random.below(random.chance(100) ? LARGE_BYTES_MAX : BYTES_MAX)
    return markedArchive({ namespace: 'chaos', name, version: '1.0.0' }, random, sizeBytes)
  }

  async #publish(readme = markedReadme(this.random)) {
    const archive = await this.#newArchive(`removed-${this.#made++}`)
    const metadata = { ...archive.metadata, readmeSha256: readme.sha256 }
    const content = {
      sha256: archive.sha256,
      sizeBytes: archive.sizeBytes,
      read: async function* () {
        yield archive.bytes
      },
    }
    await this.#patiently('publish', () =>
      this.client.publish({ metadata, readme: readme.bytes, signers: [operator] }, content),
    )
    const version = { target: metadata.id, archive, readme }
    this.#versions.push(version)
    return version
  }

  async #takeDown(version) {
    await this.#change({ action: 'takedown', target: version.target, reason: 'it has a secret' })
    version.isTakenDown = true
  }

  #change(change) {
    return this.#patiently(change.action, () => this.client.access.change(operator, change))
  }

  /** Repeats a call until it succeeds, so that every outcome is known at the end. */
  async #patiently(what, call) {
    for (const deadline = Date.now() + PATIENCE_MS; ; await pause(200))
      try {
        return await call()
      } catch (error) {
        if (error.name !== 'MarketplaceError' || WRONG.includes(error.reason) || Date.now() > deadline)
          throw error
        this.recorder.trouble(what, error.reason)
      }
  }

  /** The same search must find the files that stay. Otherwise it would prove nothing. */
  async #searchFolder(node, secrets, staying) {
    const folder = this.cluster.dataFolder(node)
    let found
    await until(() => {
      found = findMarked(folder, [...secrets, ...staying])
      return !secrets.some((file) => found.has(file))
    })
    for (const file of secrets.filter((each) => found.has(each)))
      this.recorder.violate(`${file.sha256} was taken down, and ${node.id} has it in ${found.get(file)}`)
    for (const file of staying.filter((each) => !found.has(each)))
      this.recorder.violate(`${node.id} lacks ${file.sha256}, which a version refers to`)
  }

  async #checkVersion(client, node, version) {
    const { target, archive, readme, isTakenDown } = version
    const expected = isTakenDown ? 'PURGED' : [archive.sha256, readme?.sha256].join(' ')
    const found = await hashesOf(client, target, archive).catch((error) => error.reason ?? error.message)
    if (found === expected) return
    if (!isTakenDown) this.lostFiles++
    this.recorder.violate(`${target.name} at ${node.id} gives ${found} instead of ${expected}`)
  }

  #pause() {
    return pause(this.random.below(PAUSE_MS))
  }
}

function clientOf(endpoints) {
  return newBuilder(undefined, operator).withCluster(endpoints).withTimes(PATIENT).build()
}

function cachedTarget(name) {
  return { protocol: 'npm', name, version: UPSTREAM_VERSION }
}

function filesOf({ archive, readme }) {
  return readme === undefined ? [archive] : [archive, readme]
}

/** Downloads archive and readme of a version. */
async function hashesOf(client, target, { sha256, sizeBytes }) {
  const hashOf = async (chunks) => {
    const hash = createHash('sha256')
    for await (const chunk of chunks) hash.update(chunk)
    return hash.digest('hex')
  }
  if (target.protocol !== undefined) {
    const { archive } = await client.upstreams.fetch('npm', target.name, target.version)
    return `${await hashOf(archive ? [archive] : client.download({ sha256, sizeBytes }))} `
  }
  const { readme } = await client.get(target, { readme: true })
  return `${await hashOf(client.download({ sha256, sizeBytes }))} ${await hashOf([readme])}`
}

/** @returns whether it came to be so in time */
async function until(condition) {
  for (const deadline = Date.now() + PATIENCE_MS; !(await condition()); await pause(1_000))
    if (Date.now() > deadline) return false
  return true
}
