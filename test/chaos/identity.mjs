// With ACCESS=1 in the environment, the registry of a test is private: an admin looks after it, and its clients have the role of a publisher.

import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Ed25519Signer } from '../../dist/trust/signer.js'
import { formatToken } from '../../dist/trust/token-text.js'

const isPrivate = process.env.ACCESS === '1'
export const admin = isPrivate ? Ed25519Signer.fromSeed(randomBytes(32)) : undefined
const publisherSeed = randomBytes(32)
export const publisher = isPrivate ? Ed25519Signer.fromSeed(publisherSeed) : undefined
/** The same key, for a gateway. */
export const publisherToken = isPrivate ? formatToken(publisherSeed) : undefined
/** The admin, also of a registry that a test claims and leaves open. */
export const operator = admin ?? Ed25519Signer.fromSeed(randomBytes(32))

/** The key that a client of a test signs with: the publisher's if there is one, else a new one. */
export function newSigner(seed = randomBytes(32)) {
  return publisher ?? Ed25519Signer.fromSeed(seed)
}

/** @param client of the first node alone. @returns false if the registry had an admin before */
export async function claim(cluster, client) {
  if ((await client.access.whoAmI()).claimed) return false
  const secret = readFileSync(join(cluster.dataFolder(cluster.nodes[0]), 'claim-secret'), 'utf8').trim()
  await client.access.change(operator, { action: 'claimRegistry', name: 'admin' }, secret)
  return true
}

/** Makes the registry private if the test wants it, unless it is so already. */
export async function makePrivate(cluster, newBuilder) {
  if (admin === undefined) return
  const client = newBuilder().withCluster([cluster.nodes[0].client]).build()
  try {
    if (!(await claim(cluster, client))) return
    const { publicKey } = publisher
    const name = 'publisher'
    for (const change of [
      { action: 'addAccount', name, kind: 'team', publicKey },
      { action: 'grantRole', name, role: 'publisher', scope: {} },
      { action: 'setAccessMode', mode: 'private' },
    ])
      await client.access.change(admin, change)
  } finally {
    await client.close()
  }
}
