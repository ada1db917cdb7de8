// Uploads of plain files have a rule of their own in each configuration.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'

/** Uploads a file with and without a length, and downloads both. The name shows whether the proxy passes a path on unchanged. */
export async function carryPlainFile({ proxy, token }, sizeBytes) {
  const login = { authorization: `Bearer ${token}` }
  const bytes = randomBytes(sizeBytes)
  for (const [name, body] of Object.entries({ whole: bytes, chunked: Readable.from([bytes]) })) {
    const path = `/files/${proxy.name}/${name}%20100%25+a.tgz`
    const answer = await proxy.send('PUT', path, login, body)
    assert.equal(answer.status, 201, `${path} behind ${proxy.name}: ${answer.body}`)
    assert.equal(JSON.parse(answer.body).path, `${proxy.name}/${name} 100%+a.tgz`)
    const file = await buffer(await proxy.open('GET', path, login))
    assert(file.equals(bytes), `${path} behind ${proxy.name} has other bytes`)
  }
}
