import { describe, expect, it } from 'vitest'
import { serve } from '../../../test/moving/local-server.js'
import { CargoSource } from '../../formats/cargo/cli/cargo-source.js'
import { NpmSource } from '../../formats/npm/cli/npm-source.js'
import { SourceServer } from './source-server.js'

const namesOf = (count: number) => Array.from({ length: count }, (_, at) => `name-${at}`)

interface Search {
  readonly count: number
  /** Whether it gives the first page whatever is asked. */
  readonly ignoresPaging?: boolean
  /** Whether its total is the size of the page. */
  readonly countsPage?: boolean
}

function pageOf({ count, ignoresPaging, countsPage }: Search, from: number, size: number) {
  const start = ignoresPaging ? 0 : from
  const names = namesOf(count).slice(start, start + size)
  return { hits: names.map((name) => ({ name })), total: countsPage ? names.length : count }
}

describe('the crates of a registry', () => {
  async function list(search: Search) {
    const url: string = await serve(({ url: path = '' }, answer) => {
      if (path === '/config.json') return answer.end(JSON.stringify({ dl: url, api: url }))
      const page = Number(new URL(path, url).searchParams.get('page'))
      const { hits, total } = pageOf(search, (page - 1) * 100, 100)
      answer.end(JSON.stringify({ crates: hits, meta: { total } }))
    })
    return (await new CargoSource(new SourceServer('cargo', url)).list()).names
  }

  it.each([{ count: 250 }, { count: 200, countsPage: true }, { count: 99, ignoresPaging: true }])(
    'are all listed: %j',
    async (search) => expect(await list(search)).toEqual(namesOf(search.count)),
  )

  it.each([
    [{ count: 150, ignoresPaging: true }, 'its search gave 100 of 150 names'],
    [{ count: 150, ignoresPaging: true, countsPage: true }, 'the same 100 names for the next page'],
    [{ count: 0 }, 'its list is empty'],
  ])('are not listed in part: %j', (search, why) =>
    expect(list(search)).rejects.toMatchObject({
      message: expect.stringContaining(why),
      help: expect.stringContaining('--packages FILE'),
    }),
  )
})

describe('the packages of an npm registry', () => {
  async function list(search: Search, others: Readonly<Record<string, unknown>> = {}) {
    const url: string = await serve(({ url: path = '' }, answer) => {
      if (path in others) return answer.end(JSON.stringify(others[path]))
      if (!path.startsWith('/-/v1/search')) return answer.writeHead(404).end()
      const { hits, total } = pageOf(search, Number(new URL(path, url).searchParams.get('from')), 250)
      answer.end(JSON.stringify({ objects: hits.map((each) => ({ package: each })), total }))
    })
    return (await new NpmSource(new SourceServer('npm', url)).list()).names
  }

  it('come from the search, or from /-/all if the search has a gap', async () => {
    const all = { '/-/all': { _updated: 1, ...Object.fromEntries(namesOf(300).map((name) => [name, {}])) } }
    expect(await list({ count: 300, countsPage: true })).toEqual(namesOf(300))
    expect(await list({ count: 300, ignoresPaging: true }, all)).toEqual(namesOf(300))
    expect(await list({ count: 0 }, all)).toEqual(namesOf(300))
  })

  it('are not listed in part, and an empty list is no success', async () => {
    await expect(list({ count: 300, ignoresPaging: true })).rejects.toThrow('250 of 300 names')
    await expect(list({ count: 0 })).rejects.toThrow('its list is empty')
    await expect(list({ count: 3 }, { '/-/verdaccio/data/packages': [] })).rejects.toThrow(
      'its list is empty',
    )
  })
})
