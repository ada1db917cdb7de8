// Uploads of Python have a rule of their own in each configuration.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { buffer } from 'node:stream/consumers'

/** Above what nginx takes by default, and what the gateway holds in memory. */
const SIZE_BYTES = 4 * 2 ** 20

/** Uploads a source archive to each spelling of the address, and downloads it by the link on its page. */
export async function uploadPython(developer) {
  const { proxy, token, home } = developer
  const name = `via${proxy.name}`
  const stem = `${name}-1.0+cpu`
  developer.write(`${stem}/PKG-INFO`, `Metadata-Version: 2.4\nName: ${name}\nVersion: 1.0+cpu\n`)
  developer.write(`${stem}/payload`, randomBytes(SIZE_BYTES))
  const bytes = execFileSync('tar', ['-czf', '-', stem], { cwd: home, maxBuffer: 2 * SIZE_BYTES })
  const form = new FormData()
  form.set('content', new Blob([bytes]), `${stem}.tar.gz`)
  const encoded = new Response(form)
  const body = Buffer.from(await encoded.arrayBuffer())
  const login = { authorization: `Basic ${btoa(`__token__:${token}`)}` }
  const headers = { ...login, 'content-type': encoded.headers.get('content-type') }
  for (const path of ['/pypi/', '/pypi', '/pypi/legacy/']) {
    const answer = await proxy.send('POST', path, headers, body)
    assert.equal(answer.status, 200, `${path} behind ${proxy.name}: ${answer.body}`)
  }
  const page = await proxy.send('GET', `/pypi/simple/${name}/`, login)
  const path = /href="\.\.\/\.\.([^"#]+)/.exec(page.body)?.[1]
  const file = await buffer(await proxy.open('GET', `/pypi${path}`, login))
  assert(file.equals(bytes), `${path} behind ${proxy.name} has other bytes`)
}
