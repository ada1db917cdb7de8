import { createHash, randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { Agent, type IncomingMessage, request } from 'node:http'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import type { MarketplaceClient } from '../src/client/marketplace-client.js'
import { toImageTag, toRepository } from '../src/model/image-name.js'
import { LIMITS } from '../src/model/limit.js'
import { formatToken } from '../src/trust/token-text.js'
import { imageOf, pushImage } from '../test/integration/image-fixture.js'
import type { Bed } from './bed.js'
import { type Figure, ratioFigure, valueFigure } from './figure.js'
import { startGateway } from './gateway.js'
import { load, rounds, timed } from './load.js'
import { claim, createToken, type NodeCluster, peakMib, peakMibOf } from './nodes.js'
import { NpmClient } from './npm-client.js'
import { basicAuthorization, freeAddress, serve } from './python-peers.js'
import { benchSigner } from './registration.js'
import { MIB } from './size.js'

/** `QUICK=1` in the environment only shows that it runs. */
const SIZES = process.env.QUICK
  ? { forMs: 100, layerMib: 8, manyTags: 160, largeMib: 32 }
  : { forMs: 1_500, layerMib: 256, manyTags: 50_000, largeMib: 4_096 }
const IN_FLIGHT = 64
const FEW_TAGS = 10
/** "As fast", but for the noise between two rounds. */
const SAME_SPEED = 0.9
const PEAK_MIB_MAX = 400
const PEER = 'docker-registry'
const REPOSITORY = 'acme/web'
const IMAGE = imageOf(['layer'])
const LAYER_TYPE = 'application/vnd.oci.image.layer.v1.tar'
const SEED = randomBytes(32)
const NOISE = randomBytes(MIB)
const agent = new Agent({ keepAlive: true })

interface OciRegistry {
  readonly address: string
  /** What its realm gave. */
  readonly token?: string
}

/** Bytes that are made while they are sent. */
interface Layer {
  readonly digest: string
  readonly sizeBytes: number
  readonly chunks: readonly Buffer[]
}

/** The requests of docker to one node, beside those to Debian's docker-registry. */
export async function* images(bed: Bed): AsyncIterable<Figure> {
  await using ours = await claimed(await bed.cluster(1))
  await using theirs = await startPeer(bed.folder)
  yield* besidePeer(bed, ours, theirs)
  yield* manyTags(bed, ours, ours.admin)
}

async function* besidePeer(bed: Bed, ours: OciRegistry, theirs: OciRegistry): AsyncIterable<Figure> {
  const both = [ours, theirs]
  for (const registry of both) await tagImage(registry, 't0')
  const readers = both.map((registry) => manifestReader(registry, REPOSITORY, 1))
  yield await compare(bed, `manifest by tag, ${IN_FLIGHT} in flight`, 'requests/s', PEER, 2, () => readers)

  const { layerMib } = SIZES
  const rate = (work: () => Promise<unknown>) => async () => layerMib / ((await timed(work)) / 1_000)
  yield await compare(bed, 'push of a layer', 'MiB/s', PEER, 0.8, () => {
    const pushed = newLayer(layerMib)
    return both.map((registry) => rate(() => push(registry, pushed)))
  })
  const layer = newLayer(layerMib)
  for (const registry of both) {
    await push(registry, layer)
    await tagImage(registry, 'large', layer)
  }
  yield await compare(bed, 'pull of a layer', 'MiB/s', PEER, 0.8, () =>
    both.map((registry) => rate(() => pull(registry, layer))),
  )
}

/** @param next returns what measures our rate and the other one, for one round */
async function compare(
  bed: Bed,
  name: string,
  unit: string,
  other: string,
  atLeast: number,
  next: () => readonly (() => Promise<number>)[],
): Promise<Figure> {
  const results = await rounds(bed.rounds, async () => {
    const rates: number[] = []
    for (const measure of next()) rates.push(await measure())
    return rates
  })
  const column = (at: number) => results.map((rates) => rates[at] ?? Number.NaN)
  return ratioFigure(
    name,
    unit,
    column(0),
    { name: other, values: column(1) },
    { kind: 'ratio at least', of: atLeast },
  )
}

async function* manyTags(bed: Bed, ours: OciRegistry, admin: MarketplaceClient): AsyncIterable<Figure> {
  const { pushedTagsMax } = LIMITS
  const fill = async (repository: string, count: number) => {
    await pushImage(admin, benchSigner, repository, IMAGE)
    await load(
      { inFlight: 32, forMs: Number.POSITIVE_INFINITY, callsMax: Math.ceil(count / pushedTagsMax) },
      (n) => {
        const first = n * pushedTagsMax
        const tags = Array.from({ length: Math.min(pushedTagsMax, count - first) }, (_, at) =>
          toImageTag(`t${first + at}`),
        )
        return admin.images.putManifest(benchSigner, toRepository(repository), IMAGE.bytes, {
          mediaType: IMAGE.mediaType,
          tags,
        })
      },
    )
  }
  const [many, few] = ['acme/many', 'acme/few']
  const { manyTags: count } = SIZES
  await fill(many, count)
  await fill(few, FEW_TAGS)
  const total = count.toLocaleString('en-US')
  const beside = (name: string, ...readers: (() => Promise<number>)[]) =>
    compare(bed, name, 'requests/s', `of ${FEW_TAGS} tags`, SAME_SPEED, () => readers)
  // The gateway caches what is asked for again, so both sides get the same share of hits: all, and then none.
  const cached = [many, few].map((each) => manifestReader(ours, each, FEW_TAGS))
  yield await beside(`manifest by ${FEW_TAGS} of ${total} tags`, ...cached)
  const atNode = (repository: string, tags: number) =>
    rateOver(tags, (tag) => admin.images.getManifest(toRepository(repository), { tag: toImageTag(tag) }))
  yield await beside(`by any of ${total} tags, from the node`, atNode(many, count), atNode(few, FEW_TAGS))
  yield valueFigure('the same through the gateway', await manifestReader(ours, many, count)(), 'requests/s')
}

function manifestReader(
  { address, token }: OciRegistry,
  repository: string,
  tags: number,
): () => Promise<number> {
  const client = new NpmClient(`${address}/v2/${repository}`, token)
  return rateOver(tags, (tag) => client.get(`/manifests/${tag}`, IMAGE.mediaType))
}

/** Returns what measures a rate of reads. They go through all tags, out of their order. */
function rateOver(tags: number, read: (tag: string) => Promise<unknown>): () => Promise<number> {
  let asked = 0
  const next = () => read(`t${(asked++ * 7_919) % tags}`)
  return async () => (await load({ inFlight: IN_FLIGHT, forMs: SIZES.forMs }, next)).perSecond
}

/** One large layer goes to three nodes and back. */
export async function* largeLayer(bed: Bed): AsyncIterable<Figure> {
  const cluster = await bed.cluster()
  const { largeMib } = SIZES
  const layer = newLayer(largeMib)
  await using ours = await claimed(cluster)
  const rate = async (work: () => Promise<unknown>) => largeMib / ((await timed(work)) / 1_000)
  yield valueFigure(
    `push of ${largeMib.toLocaleString('en-US')} MiB to three nodes`,
    await rate(() => push(ours, layer)),
    'MiB/s',
  )
  await tagImage(ours, 'large', layer)
  yield valueFigure('its pull, hashed by the client', await rate(() => pull(ours, layer, true)), 'MiB/s')
  yield valueFigure('peak memory of the gateway', peakMibOf(ours.pid), 'MiB', PEAK_MIB_MAX)
  for (const node of cluster.nodes)
    yield valueFigure(`peak memory of ${node.id}`, peakMib(node), 'MiB', PEAK_MIB_MAX)
}

/** Claims the cluster, and logs in at a new gateway as a publisher. Layers above 1 GiB need that role. */
async function claimed(cluster: NodeCluster) {
  const admin = await claim(await cluster.leader())
  await createToken(admin, SEED, 'publisher')
  const { address, pid, stop } = await startGateway(cluster)
  const scopes = [REPOSITORY, 'acme/many', 'acme/few'].map((each) => `scope=repository:${each}:pull,push`)
  const headers = { authorization: basicAuthorization(`__token__:${formatToken(SEED)}`) }
  const granted = await fetch(`${address}/v2/token?${scopes.join('&')}`, { headers })
  const { token } = (await granted.json()) as { token: string }
  return {
    address,
    token,
    pid,
    admin,
    async [Symbol.asyncDispose]() {
      stop()
      await admin[Symbol.asyncDispose]()
    },
  }
}

/** With the storage settings of Debian's package, but without a login and a log of requests. */
async function startPeer(folder: string): Promise<OciRegistry & AsyncDisposable> {
  const host = await freeAddress()
  const settings = {
    version: '0.1',
    log: { level: 'error', accesslog: { disabled: true } },
    storage: { cache: { blobdescriptor: 'inmemory' }, filesystem: { rootdirectory: join(folder, PEER) } },
    http: { addr: host, secret: 'bench' },
  }
  const file = join(folder, 'registry.yml')
  writeFileSync(file, JSON.stringify(settings))
  const address = `http://${host}`
  return { address, [Symbol.asyncDispose]: await serve(PEER, ['serve', file], `${address}/v2/`) }
}

function newLayer(mib: number): Layer {
  const chunks = [randomBytes(MIB), ...Array.from({ length: mib - 1 }, () => NOISE)]
  const sha256 = chunks.reduce((digest, chunk) => digest.update(chunk), createHash('sha256'))
  return { digest: `sha256:${sha256.digest('hex')}`, sizeBytes: mib * MIB, chunks }
}

/** As docker does: one PATCH without a length, and an empty PUT. */
async function push(registry: OciRegistry, { digest, chunks }: Layer): Promise<void> {
  const begun = await send(registry, 'POST', `/v2/${REPOSITORY}/blobs/uploads/`)
  const { location = '' } = (await send(registry, 'PATCH', begun.headers.location ?? '', chunks)).headers
  await send(registry, 'PUT', `${location}${location.includes('?') ? '&' : '?'}digest=${digest}`)
}

/**
 * Pushes a small image, or one of a layer that was pushed. docker pulls only layers that a manifest names. Others take a slower way, through a node.
 */
async function tagImage(registry: OciRegistry, tag: string, layer?: Layer): Promise<void> {
  const image =
    layer === undefined
      ? IMAGE
      : imageOf([], { layers: [{ mediaType: LAYER_TYPE, digest: layer.digest, size: layer.sizeBytes }] })
  for (const { digest, bytes } of image.blobs)
    await push(registry, { digest, sizeBytes: bytes.length, chunks: [bytes] })
  const typed = { 'content-type': image.mediaType }
  await send(registry, 'PUT', `/v2/${REPOSITORY}/manifests/${tag}`, [image.bytes], typed)
}

async function pull(registry: OciRegistry, { digest, sizeBytes }: Layer, isHashed = false): Promise<void> {
  const sha256 = createHash('sha256')
  let receivedBytes = 0
  await send(registry, 'GET', `/v2/${REPOSITORY}/blobs/${digest}`, [], {}, (chunk) => {
    receivedBytes += chunk.length
    if (isHashed) sha256.update(chunk)
  })
  if (receivedBytes !== sizeBytes || (isHashed && `sha256:${sha256.digest('hex')}` !== digest))
    throw new Error(`the layer came back from ${registry.address} with other bytes`)
}

/** Resolves at the end of the answer. */
function send(
  { address, token }: OciRegistry,
  method: string,
  path: string,
  body: readonly Buffer[] = [],
  more: Readonly<Record<string, string>> = {},
  receive: (chunk: Buffer) => void = () => {},
): Promise<IncomingMessage> {
  const headers = { ...more, ...(token && { authorization: `Bearer ${token}` }) }
  return new Promise((resolve, reject) => {
    const call = request(new URL(path, address), { method, headers, agent }, (answer) => {
      const { statusCode = 500 } = answer
      if (statusCode >= 300) reject(new Error(`${method} ${path} at ${address}: ${statusCode}`))
      answer
        .on('data', receive)
        .on('error', reject)
        .on('end', () => resolve(answer))
    })
    pipeline(body, call.on('error', reject)).catch(reject)
  })
}
