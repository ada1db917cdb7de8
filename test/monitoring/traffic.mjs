// What a small team does to a registry, a few calls a second: metrics and dashboards need something to show.
import { randomBytes } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { newBuilder } from '../chaos/encryption.mjs'
import { packageArchive } from '../chaos/package-archive.mjs'

const PAUSE_MS = 200
/** Short, so that a failure of the cluster is counted instead of waited for. */
const TIMES = { connectMs: 1_000, attemptMs: 1_500, readTotalMs: 2_000, writeTotalMs: 2_000 }

/** Downloads a version and drops it. */
export async function download(client, version) {
  for await (const _ of client.download(version));
}

export class Traffic {
  #stopped = false
  #published
  /** Resolves with the first version that was published. */
  begun = new Promise((resolve) => {
    this.#published = resolve
  })
  #running

  /** @param authority that of the nodes' certificates, if they encrypt; `searches`: whether to search, which makes nodes update their index */
  constructor(endpoints, authority, { searches = true } = {}) {
    this.searches = searches
    this.client = newBuilder(authority).withCluster(endpoints).withTimes(TIMES).build()
    this.signer = this.client.crypto.generateKeypair()
    this.#running = this.#run()
  }

  async #run() {
    for (let made = 0; !this.#stopped; made++) {
      // Some of these calls are meant to fail, and all may while the cluster has a failure.
      for (const call of this.#calls(made)) await call().catch(() => {})
      await pause(PAUSE_MS)
    }
  }

  *#calls(made) {
    const id = { namespace: 'team', name: `tool-${made % 20}`, version: `1.${made}.0` }
    const { client, signer } = this
    let last
    yield async () => {
      const { metadata, content } = await packageArchive(id, randomBytes(10_000))
      await client.publish({ metadata, signers: [signer] }, content)
      last = { id, sha256: content.sha256 }
      this.#published(last)
    }
    yield () => client.getPackage({ namespace: id.namespace, name: id.name })
    if (this.searches) yield () => client.search({ query: 'tool' })
    yield () => download(client, last)
    yield () => client.getPackage({ namespace: 'team', name: 'absent' })
  }

  /** Takes the state as a backup does, and drops it. */
  async backUp() {
    const stream = await this.client.stateStream()
    try {
      for await (const _ of stream.body);
    } finally {
      await stream[Symbol.asyncDispose]()
    }
    await this.client.reportBackup()
  }

  async stop() {
    this.#stopped = true
    await this.#running
    await this.client.close()
  }
}
