// An image through a proxy, with the requests of docker. Each of them reaches another gateway.
import assert from 'node:assert/strict'
import { hash, randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { NAME } from './registry.mjs'

const MANIFEST = 'application/vnd.oci.image.manifest.v1+json'
const digestOf = (bytes) => `sha256:${hash('sha256', bytes)}`

/** @param sizeBytes of its layer */
export async function carryImage({ proxy, token }, sizeBytes) {
  const repository = `acme/behind-${proxy.name}`
  const headers = {}
  const expecting = async (status, method, path, body, more) => {
    const answer = await proxy.send(method, path, { ...headers, ...more }, body)
    assert.equal(
      answer.status,
      status,
      `${method} ${path} behind ${proxy.name}: ${answer.status} ${answer.body}`,
    )
    return answer
  }
  const challenge = (await expecting(401, 'GET', '/v2/')).headers['www-authenticate']
  const realm = new URL(/realm="([^"]+)"/.exec(challenge)[1])
  assert.equal(realm.origin, `https://${NAME}`)
  headers.authorization = `Basic ${btoa(`__token__:${token}`)}`
  const granted = await expecting(200, 'GET', `${realm.pathname}?scope=repository:${repository}:pull,push`)
  headers.authorization = `Bearer ${JSON.parse(granted.body).token}`

  const push = async (bytes) => {
    const begun = await expecting(202, 'POST', `/v2/${repository}/blobs/uploads/`)
    // As a stream, it has no length.
    const sent = await expecting(202, 'PATCH', begun.headers.location, Readable.from([bytes]))
    const { location } = sent.headers
    await expecting(201, 'PUT', `${location}${location.includes('?') ? '&' : '?'}digest=${digestOf(bytes)}`)
    return { mediaType: 'application/octet-stream', digest: digestOf(bytes), size: bytes.length }
  }
  const [config, layer] = [await push(Buffer.from('{}')), await push(randomBytes(sizeBytes))]
  const manifest = JSON.stringify({ schemaVersion: 2, mediaType: MANIFEST, config, layers: [layer] })
  const tag = `/v2/${repository}/manifests/1.0`
  await expecting(201, 'PUT', tag, manifest, { 'content-type': MANIFEST })
  assert.equal((await expecting(200, 'GET', tag, undefined, { accept: MANIFEST })).body, manifest)
  const pulled = await proxy.open('GET', `/v2/${repository}/blobs/${layer.digest}`, headers)
  // containerd needs the length.
  assert.equal(pulled.headers['content-length'], String(sizeBytes))
  assert.equal(digestOf(await buffer(pulled)), layer.digest)
}

/** Enough that each kind of request has its turn at each node. */
const PUSHES = 6

/** Removes a node, which keeps running. No request is repeated: skopeo does not repeat the upload of a layer either. */
export async function pushBesideRemoved([member, , removed], developers) {
  await member.market('cluster', 'remove', removed.id, '--yes')
  await removed.untilReady(false)
  for (const developer of developers) {
    // nginx has no active checks, so it must find out during a push.
    if (developer.proxy.name !== 'nginx') await developer.proxy.untilUses(2)
    await streamLayers(developer)
    for (let done = 0; done < PUSHES; done++) await carryImage(developer, 2 ** 20)
  }
}

/** Sends only requests whose body is a stream. Any other one would make nginx skip the removed node for a while. */
async function streamLayers({ proxy, token }) {
  for (let done = 0; done < PUSHES; done++) {
    const bytes = randomBytes(2 ** 20)
    const path = `/v2/acme/behind-${proxy.name}/blobs/uploads/?digest=${digestOf(bytes)}`
    const answer = await proxy.send(
      'POST',
      path,
      { authorization: `Bearer ${token}` },
      Readable.from([bytes]),
    )
    assert.equal(answer.status, 201, `an upload behind ${proxy.name}: ${answer.status} ${answer.body}`)
  }
}
