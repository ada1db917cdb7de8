// Flips bits in stored files while readers download them, over HTTP and gRPC. No reader may get a whole answer with wrong bytes.
import { closeSync, openSync, readFileSync, writeSync } from 'node:fs'
import http from 'node:http'
import https from 'node:https'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { keyOf, PATIENT } from './chaos-client.mjs'
import { encryption, newBuilder } from './encryption.mjs'
import { publisher, publisherToken } from './identity.mjs'
import { packageArchive } from './package-archive.mjs'

/** One read of a node; several of them; more than a gateway reads at once. */
const SIZES_BYTES = [5_000, 400_000, 1_300_000]
/** Its number in the history, which no other client has. */
const CLIENT_NUMBER = 2_000
const ANSWER_MS = 6_000
const REPAIR_MS = 60_000

export class BitFlipper {
  /** Each is damaged on one node only, so a good copy always exists. */
  #files = []
  #stopped = false
  #flips = 0
  #answers = { http: { whole: 0, failed: 0 }, grpc: { whole: 0, failed: 0 } }

  constructor({ cluster, random, recorder }) {
    this.cluster = cluster
    this.random = random
    this.recorder = recorder
    const clientOf = (node) =>
      newBuilder(undefined, publisher).withCluster([node.client]).withTimes(PATIENT).build()
    this.clients = new Map(cluster.nodes.map((node) => [node, clientOf(node)]))
  }

  /** Publishes its files. Call it before the first fault. */
  async start(signer) {
    for (const [node, client] of this.clients) {
      for (const sizeBytes of SIZES_BYTES) {
        const id = { namespace: 'chaos', name: 'rotting', version: `1.0.${this.#files.length}` }
        const { metadata, content, bytes } = await packageArchive(id, this.random.bytes(sizeBytes))
        const call = this.recorder.now()
        await client.publish({ metadata, signers: [signer] }, content)
        const { sha256 } = content
        const operation = {
          client: CLIENT_NUMBER,
          op: 'publish',
          key: keyOf(id),
          value: sha256,
          result: 'ok',
        }
        this.recorder.add({ ...operation, call, return: this.recorder.now() })
        const path = join(this.cluster.dataFolder(node), 'blobs', sha256.slice(0, 2), sha256.slice(2))
        this.#files.push({ id, node, bytes, sha256, path })
        this.recorder.acknowledged.set(keyOf(id), { id, sha256, sizeBytes: bytes.length })
      }
    }
  }

  /** Damages each file in place. Call it between faults: a power cut takes the disk away. */
  flip() {
    for (const { path, bytes } of this.#files) {
      const offset = this.random.below(bytes.length)
      const wrong = Buffer.of(bytes[offset] ^ (1 << this.random.below(8)))
      const file = unlessAbsent(() => openSync(path, 'r+'))
      if (file === undefined) continue
      writeSync(file, wrong, 0, 1, offset)
      closeSync(file)
      this.#flips++
    }
  }

  /** Downloads until it is told to stop, with one reader for each node. */
  async run() {
    const read = async (node) => {
      const random = this.random.fork(node.id)
      const files = this.#files.filter((file) => file.node === node)
      while (!this.#stopped) {
        await this.#download(random.pick(files), random.chance(700) ? 'http' : 'grpc')
        await pause(random.below(500))
      }
    }
    await Promise.all(this.cluster.nodes.map(read))
  }

  stop() {
    this.#stopped = true
  }

  /** Once all faults are over, reads alone must repair every file. @returns a line for the report */
  async judge() {
    this.flip()
    const deadline = Date.now() + REPAIR_MS
    for (const file of this.#files) {
      for (const protocol of ['http', 'grpc']) await this.#download(file, protocol)
      while (!isRepaired(file) && Date.now() < deadline) {
        await this.#download(file, 'grpc')
        await pause(200)
      }
      if (!isRepaired(file))
        this.recorder.violate(`${file.node.id} keeps a damaged copy of ${keyOf(file.id)}`)
    }
    const answers = Object.entries(this.#answers)
    if (this.#flips === 0 || answers.some(([, { whole }]) => whole === 0))
      this.recorder.violate('no bit was flipped, or a protocol gave no whole answer, so nothing was tried')
    const counts = answers.map(
      ([protocol, { whole, failed }]) => `${protocol}: ${whole} whole answers, ${failed} failed`,
    )
    return `${this.#flips} bits flipped; ${counts.join('; ')}`
  }

  async close() {
    this.stop()
    for (const client of this.clients.values()) await client.close()
  }

  async #download(file, protocol) {
    const { id, node, bytes, sha256 } = file
    const body = protocol === 'http' ? overHttp(file) : this.clients.get(node).download({ sha256 })
    const chunks = []
    let hasEnded = true
    try {
      for await (const chunk of body) chunks.push(chunk)
    } catch {
      hasEnded = false
    }
    const received = Buffer.concat(chunks)
    // An error after the last byte comes too late.
    const isWhole = hasEnded || received.length >= bytes.length
    this.#answers[protocol][isWhole ? 'whole' : 'failed']++
    if (isWhole && !received.equals(bytes))
      this.recorder.violate(`${node.id} sent ${keyOf(id)} whole over ${protocol}, with wrong bytes`)
  }
}

async function* overHttp({ id, node }) {
  const [client, scheme] = encryption === undefined ? [http, 'http'] : [https, 'https']
  const url = `${scheme}://${node.gateway}/api/v1/packages/${id.namespace}/${id.name}/${id.version}/download`
  const headers = publisherToken === undefined ? {} : { authorization: `Bearer ${publisherToken}` }
  const options = { headers, ca: encryption?.authority, agent: false, signal: AbortSignal.timeout(ANSWER_MS) }
  const answer = await new Promise((resolve, reject) => client.get(url, options, resolve).on('error', reject))
  if (answer.statusCode === 200) return yield* answer
  answer.destroy()
  throw new Error(`status ${answer.statusCode}`)
}

function isRepaired({ path, bytes }) {
  const read = (name) => unlessAbsent(() => readFileSync(name))
  return read(path)?.equals(bytes) === true && read(`${path}.damaged`) === undefined
}

/** A node can set a file aside at any moment. */
function unlessAbsent(step) {
  try {
    return step()
  } catch (error) {
    if (error.code === 'ENOENT') return undefined
    throw error
  }
}
