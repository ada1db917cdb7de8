import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { serve } from '../../../test/moving/local-server.js'
import type { Shell } from '../command-context.js'
import { openSource } from './source-address.js'

const shellWith = (env: Shell['env']) => ({ env, workFolder: tmpdir() }) as Shell
const echo = () => serve(({ headers }, answer) => answer.end(JSON.stringify(headers.authorization ?? null)))

it('every form of login in an .npmrc counts, and a token can name its scheme', async () => {
  const HOME = await mkdtemp(join(tmpdir(), 'ggen-source-'))
  onTestFinished(() => rm(HOME, { recursive: true }))
  const url = await echo()
  const sent = async (lines: readonly string[], env: Shell['env'] = {}) => {
    await writeFile(join(HOME, '.npmrc'), lines.map((line) => `${url.slice(5)}/:${line}\n`).join(''))
    return (await openSource(shellWith({ HOME, ...env }), `${url}/npm/`, {})).server.json('/')
  }
  expect(await sent(['_authToken=abc'])).toBe('Bearer abc')
  expect(await sent([`_auth=${btoa('ada:se:cret')}`])).toBe(`Basic ${btoa('ada:se:cret')}`)
  expect(await sent(['username=ada', `_password="${btoa('se:cret')}"`])).toBe(`Basic ${btoa('ada:se:cret')}`)
  expect(await sent(['username=ada'])).toBeNull()
  expect(await sent([], { GGEN_MARKET_SOURCE_TOKEN: 'abc' })).toBe('Bearer abc')
  expect(await sent([], { GGEN_MARKET_SOURCE_TOKEN: 'Basic abc' })).toBe('Basic abc')
})

it.each([
  [true, 'secret'],
  [false, null],
])(
  'with auth-required %s, the host of the archives of a cargo registry gets %s',
  async (isRequired, sent) => {
    const dl = await echo()
    const index = await serve(({ url }, answer) =>
      answer.end(
        JSON.stringify(url === '/config.json' ? { dl, 'auth-required': isRequired } : { vers: '1.0.0' }),
      ),
    )
    const source = await openSource(shellWith({ GGEN_MARKET_SOURCE_TOKEN: 'secret' }), `sparse+${index}/`, {})
    const [version] = (await source.read('units')).versions
    expect(JSON.parse((await source.server.document(version?.archiveUrl ?? '')).text)).toBe(sent)
  },
)

it.each(['https://ci:secret@npm.example.org', 'sparse+https://:secret@example.org/'])(
  'the password in %s is refused and not repeated',
  async (address) => {
    const error = await openSource(shellWith({}), address, {}).catch((thrown) => thrown)
    expect(error).toMatchObject({ reason: 'INVALID_ARGUMENT', help: expect.stringContaining('Basic') })
    expect(error.message).not.toContain('secret')
  },
)
