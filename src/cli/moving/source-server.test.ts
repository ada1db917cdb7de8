import type { RequestListener } from 'node:http'
import { gzipSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { serve } from '../../../test/moving/local-server.js'
import { SourceServer } from './source-server.js'

it('a silent server ends the wait, before its answer and within it', async () => {
  const url = await serve(({ url: path }, answer) => {
    if (path === '/begun') answer.write('[')
  })
  const source = new SourceServer('npm', url, { patience: { silenceMs: 50, retryWithinMs: 0 } })
  for (const path of ['/', '/begun'])
    await expect(source.json(path)).rejects.toMatchObject({ reason: 'DEADLINE' })
})

it('a web page instead of JSON is named, and a server that is busy once is asked again', async () => {
  let requests = 0
  const url = await serve(({ url: path }, answer) => {
    if (path === '/page') return answer.end('<html>Sign in</html>')
    requests++
    answer.writeHead(requests === 1 ? 503 : 200).end('{"a":1}')
  })
  const source = new SourceServer('npm', url)
  await expect(source.json('/page')).rejects.toMatchObject({
    message: expect.stringContaining('a web page'),
    help: expect.stringContaining('--format'),
  })
  expect([await source.json('/busy'), requests]).toEqual([{ a: 1 }, 2])
})

it('a token goes to the registry, and not to another host that its documents name', async () => {
  const seen: (string | undefined)[] = []
  const listener: RequestListener = ({ headers }, answer) => {
    seen.push(headers.authorization)
    answer.end('{}')
  }
  const source = new SourceServer('npm', await serve(listener), { token: 'secret' })
  await source.json('/')
  await source.document(`${await serve(listener)}/archive`)
  expect(seen).toEqual(['Bearer secret', undefined])
})

it('a request outlasts several resets, also after it was throttled', async () => {
  let requests = 0
  const url = await serve(({ socket }, answer) => {
    if (++requests <= 2) answer.writeHead(429, { 'retry-after': '0' }).end()
    else if (requests <= 5) socket.resetAndDestroy()
    else answer.end('{}')
  })
  expect([await new SourceServer('npm', url).json('/'), requests]).toEqual([{}, 6])
})

it('a wait of more than ten minutes ends the request at once, and a refusal is not repeated', async () => {
  let requests = 0
  const url = await serve(({ url: path }, answer) => {
    requests++
    if (path === '/busy') answer.writeHead(429, { 'retry-after': '601' }).end()
    else answer.writeHead(403).end()
  })
  const source = new SourceServer('npm', url)
  await expect(source.json('/secret')).rejects.toMatchObject({ reason: 'NOT_ALLOWED' })
  await expect(source.json('/busy')).rejects.toMatchObject({
    help: expect.stringContaining('run the command again'),
  })
  expect(requests).toBe(2)
})

it('a document may come compressed', async () => {
  const url = await serve((_, answer) =>
    answer.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync('[1]')),
  )
  expect(await new SourceServer('npm', url).json('/')).toEqual([1])
})
