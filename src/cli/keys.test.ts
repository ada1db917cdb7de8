import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { Ed25519Signer } from '../trust/signer.js'
import { EXIT } from './exit-code.js'
import { run } from './program.js'

const PASSPHRASE = 'seven cows'
const WITH = { GGEN_MARKET_PASSPHRASE: PASSPHRASE }
const hasOpenssl = spawnSync('openssl', ['version']).status === 0

let folder: string
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'ggen-keys-'))
})
afterEach(() => rm(folder, { recursive: true, force: true }))

/** @param answers what the user types; without them there is no terminal */
async function cli(args: readonly string[], env: Record<string, string> = {}, answers?: readonly string[]) {
  const out: string[] = []
  const err: string[] = []
  const asked: string[] = []
  const ask = async (question: string, how?: { readonly hidden: boolean }) => {
    expect(how?.hidden).toBe(true)
    asked.push(question)
    return answers?.[asked.length - 1] ?? ''
  }
  const code = await run(args, {
    env: { GGEN_MARKET_HOME: join(folder, 'home'), ...env },
    workFolder: folder,
    stdout: { write: (text: string) => out.push(text) },
    stderr: { write: (text: string) => err.push(text), isTTY: answers !== undefined },
    ask: answers && ask,
  })
  expect(out.join('') + err.join('')).not.toContain(PASSPHRASE)
  return { code, out: out.join(''), err: err.join(''), asked }
}

const json = async (args: readonly string[], env?: Record<string, string>) =>
  JSON.parse((await cli([...args, '--json'], env)).out)

describe('a key with a passphrase', () => {
  test('is encrypted on disk, listed without the passphrase, and signs with it alone', async () => {
    const made = await json(['keys', 'generate', '--passphrase'], WITH)
    expect(made).toMatchObject({ default: true, encrypted: true })
    const file = await readFile(made.file, 'utf8')
    expect(file).toMatch(/^-----BEGIN ENCRYPTED PRIVATE KEY-----/)
    expect((await stat(made.file)).mode & 0o777).toBe(0o600)
    expect((await json(['keys', 'list'])).keys).toEqual([made])
    expect((await cli(['keys', 'list'])).out).toContain('(default, encrypted)')
    expect((await json(['keys', 'export', made.keyId])).publicKey).toBe(made.publicKey)
    const yank = ['yank', 'x@1.0.0']
    expect(await cli(yank)).toMatchObject({
      code: EXIT.usage,
      err: expect.stringMatching(/is encrypted, and there is no passphrase[\s\S]*GGEN_MARKET_PASSPHRASE/),
    })
    expect(await cli(yank, { GGEN_MARKET_PASSPHRASE: 'eight cows' })).toMatchObject({
      code: EXIT.usage,
      err: expect.stringContaining('is wrong, or the file is damaged'),
    })
    expect(await cli(yank, WITH)).toMatchObject({ code: EXIT.notFound })
  })

  test('asks in a terminal: twice when it is made, once when it signs', async () => {
    const made = await cli(['keys', 'generate', '--passphrase'], {}, [PASSPHRASE, PASSPHRASE])
    expect(made).toMatchObject({ code: EXIT.ok, asked: ['New passphrase: ', 'The same again: '] })
    const shown = await cli(['keys', 'export'], {}, [PASSPHRASE])
    expect(shown).toMatchObject({
      code: EXIT.ok,
      asked: [expect.stringMatching(/^Passphrase for .*\.pem: $/)],
    })
  })

  test('is not made without a good passphrase', async () => {
    const generate = ['keys', 'generate', '--passphrase']
    expect((await cli(generate)).err).toContain('set GGEN_MARKET_PASSPHRASE')
    expect((await cli(generate, {}, [PASSPHRASE, 'other'])).err).toContain('the two passphrases differ')
    expect((await cli(generate, {}, ['', ''])).err).toContain('the passphrase is empty')
    expect((await cli(generate, { GGEN_MARKET_PASSPHRASE: 'é'.repeat(501) })).err).toContain('has 1002 bytes')
    expect((await json(['keys', 'list'])).keys).toEqual([])
  })
})

describe('keys import', () => {
  const signer = Ed25519Signer.fromSeed(new Uint8Array(32).fill(8))

  test('adds a key, and makes it the default only if asked or if it is the first', async () => {
    await writeFile(join(folder, 'my.pem'), signer.exportPem())
    const first = await json(['keys', 'generate'])
    const added = await json(['keys', 'import', 'my.pem'])
    expect(added).toMatchObject({ keyId: signer.keyId, default: false, encrypted: false })
    expect((await stat(added.file)).mode & 0o777).toBe(0o600)
    expect((await json(['keys', 'export'])).keyId).toBe(first.keyId)
    expect((await json(['keys', 'import', 'my.pem', '--default'])).default).toBe(true)
    expect((await json(['keys', 'export'])).keyId).toBe(signer.keyId)
  })

  test('refuses a missing file and what is no private key', async () => {
    expect((await cli(['keys', 'import', 'none.pem'])).code).not.toBe(EXIT.ok)
    await writeFile(
      join(folder, 'public.pem'),
      (await cli(['keys', 'generate'])) && (await cli(['keys', 'export'])).out,
    )
    const refused = await cli(['keys', 'import', 'public.pem'])
    expect(refused).toMatchObject({ code: EXIT.usage, err: expect.stringContaining('labelled PUBLIC KEY') })
  })

  test.skipIf(!hasOpenssl)(
    'keeps a key as openssl has encrypted it, which needs its passphrase once',
    async () => {
      const path = join(folder, 'openssl.pem')
      execFileSync('openssl', [
        'genpkey',
        '-algorithm',
        'ed25519',
        '-aes256',
        '-pass',
        `pass:${PASSPHRASE}`,
        '-out',
        path,
      ])
      expect((await cli(['keys', 'import', path])).err).toContain('there is no passphrase')
      expect((await json(['keys', 'list'])).keys).toEqual([])
      const added = await json(['keys', 'import', path], WITH)
      expect(added).toMatchObject({ default: true, encrypted: true })
      expect(await readFile(added.file, 'utf8')).toContain(await readFile(path, 'utf8'))
      expect((await json(['keys', 'list'])).keys).toEqual([added])
      const plain = execFileSync('openssl', ['pkey', '-in', added.file, '-passin', `pass:${PASSPHRASE}`])
      expect(Ed25519Signer.fromPem(plain, 'plain').keyId).toBe(added.keyId)
    },
  )
})

test('config does not show the passphrase, nor a token', async () => {
  const env = { ...WITH, GGEN_MARKET_TOKEN: 'ggm_secret' }
  const { variables } = await json(['config'], env)
  for (const variable of Object.keys(env))
    expect(variables).toContainEqual(expect.objectContaining({ variable, value: '[redacted]' }))
  expect((await cli(['config'], env)).out).not.toContain('ggm_secret')
})
