// What became of the acknowledged pushes. Plain requests, since the tools keep what they have pulled once.
import { hash } from 'node:crypto'
import { MANIFEST_TYPES } from '../../.build/src/formats/oci/archive/image-manifest.js'
import { until } from '../proxies/condition.mjs'
import { headersOf } from '../python/registry.mjs'

const accept = Object.values(MANIFEST_TYPES).join(', ')
const digestOf = (bytes) => `sha256:${hash('sha256', bytes)}`

/** Pulls each push with all that it names, and its referrer. @returns the problems */
export async function missingAt(gateway, token, pushed) {
  const problems = []
  for (const { repository, tag, digest, referrer, layer } of pushed) {
    const get = await readerOf(gateway, token, repository)
    const bytesAt = async (path, expected) => {
      const { status, bytes } = await get(path)
      if (status !== 200) throw new Error(`${path}: ${status} ${bytes}`)
      if (expected !== undefined && digestOf(bytes) !== expected)
        throw new Error(`${path} is not ${expected}`)
      return bytes
    }
    const pull = async (reference, expected) => {
      const {
        config,
        layers = [],
        manifests = [],
      } = JSON.parse(await bytesAt(`manifests/${reference}`, expected))
      for (const blob of config === undefined ? layers : [config, ...layers])
        await bytesAt(`blobs/${blob.digest}`, blob.digest)
      for (const each of manifests) await pull(each.digest, each.digest)
      return layers.map((each) => each.digest)
    }
    try {
      const layers = await pull(tag, digest)
      if (layer !== undefined && !layers.includes(digestOf(layer))) throw new Error('it has other layers')
      if (referrer === undefined) continue
      if (!(await bytesAt(`referrers/${digest}`)).includes(referrer))
        throw new Error('its referrer is not listed')
      await pull(referrer, referrer)
    } catch ({ message }) {
      problems.push(`${repository}:${tag}: ${message}`)
    }
  }
  return problems
}

/** Waits until each index is gone, with its tag and the image that was its `own`. @returns the problems */
export async function untilCleaned(address, token, removed) {
  for (const { repository, tag, digest, own } of removed) {
    const get = await readerOf(address, token, repository)
    for (const each of [tag, digest, own])
      await until(
        `${each} of ${repository} is removed`,
        async () => (await get(`manifests/${each}`)).status === 404,
      )
  }
  return removed.length > 0 ? [] : ['nothing was there to remove']
}

async function readerOf(address, token, repository) {
  const granted = await fetch(`${address}/v2/token?scope=repository:${repository}:pull`, {
    headers: headersOf(token),
  })
  const headers = { accept, authorization: `Bearer ${(await granted.json()).token}` }
  return async (path) => {
    const answer = await fetch(`${address}/v2/${repository}/${path}`, { headers })
    return { status: answer.status, bytes: Buffer.from(await answer.arrayBuffer()) }
  }
}
