import type { RequestListener } from 'node:http'
import { expect, it } from 'vitest'
import { serve } from '../../../test/moving/local-server.js'
import { pauseMsAfter, SourceServer } from './source-server.js'

it('a silent server ends the wait, before its answer and within it', async () => {
  const url = await serve(({ url: path }, answer) => {
    if (path === '/begun') answer.write('[')
  })
  const source = new SourceServer(url, { silenceMs: 50 })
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
  const source = new SourceServer(url)
  await expect(source.json('/page')).rejects.toMatchObject({
    message: expect.stringContaining('a web page'),
    help: expect.stringContaining('--oci'),
  })
  expect([await source.json('/busy'), requests]).toEqual([{ a: 1 }, 2])
})

it('a token goes to the registry, and not to another host that its documents name', async () => {
  const seen: (string | undefined)[] = []
  const listener: RequestListener = ({ headers }, answer) => {
    seen.push(headers.authorization)
    answer.end('{}')
  }
  const source = new SourceServer(await serve(listener), { authorization: 'Bearer secret' })
  await source.json('/')
  await source.text(`${await serve(listener)}/archive`)
  expect(seen).toEqual(['Bearer secret', undefined])
})

/** The pauses between all tries of a request that always gets this answer. */
async function pausesAfter(
  status: number,
  headers: Readonly<Record<string, string>> = {},
): Promise<number[]> {
  const url = await serve((_, answer) => answer.writeHead(status, headers).end())
  const error: unknown = await new SourceServer(url).request(url).catch((each: unknown) => each)
  const pauses: number[] = []
  for (let ms = pauseMsAfter(error, 1); ms !== undefined; ms = pauseMsAfter(error, pauses.length + 1))
    pauses.push(ms)
  return pauses
}

it('a busy server gets growing pauses, a broken one few, and a refusal none', async () => {
  expect(await pausesAfter(429)).toEqual([300, 600, 1_200, 2_400, 4_800, 9_600, 19_200])
  expect(await pausesAfter(503, { 'retry-after': 'soon' })).toHaveLength(7)
  expect(await pausesAfter(500)).toEqual([300, 600])
  expect(await pausesAfter(400, { 'retry-after': '1' })).toEqual([])
})

it('a request outlasts several resets, also after it was throttled', async () => {
  let requests = 0
  const url = await serve(({ socket }, answer) => {
    if (++requests <= 5) answer.writeHead(429, { 'retry-after': '0' }).end()
    else if (requests <= 8) socket.resetAndDestroy()
    else answer.end('{}')
  })
  expect([await new SourceServer(url).json('/'), requests]).toEqual([{}, 9])
})

it('Retry-After is obeyed, in seconds or as a date, up to ten minutes', async () => {
  expect(await pausesAfter(429, { 'retry-after': '600' })).toEqual(Array(29).fill(600_000))
  expect(await pausesAfter(429, { 'retry-after': '601' })).toEqual([])
  const dated = { date: 'Mon, 03 Feb 2020 04:05:00 GMT', 'retry-after': 'Mon, 03 Feb 2020 04:05:42 GMT' }
  expect((await pausesAfter(503, dated))[0]).toBe(42_000)
})
