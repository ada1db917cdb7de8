import { chmod, mkdir, mkdtemp, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { formatToken } from '../../trust/token-text.js'
import { EXIT } from '../exit-code.js'
import { run } from '../program.js'

const TOKEN = formatToken(new Uint8Array(32).fill(7))

let folder: string
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'ggen-setup-'))
  await mkdir(join(folder, 'home'))
  vi.stubEnv('HOME', join(folder, 'home'))
})
afterEach(async () => {
  vi.unstubAllEnvs()
  await rm(folder, { recursive: true, force: true })
})

async function setup(args: readonly string[], { env = {}, from = '' } = {}) {
  const out: string[] = []
  const err: string[] = []
  const code = await run(['setup', ...args], {
    env: { GGEN_MARKET_HOME: join(folder, 'ggen'), ...env },
    workFolder: join(folder, from),
    stdout: { write: (text: string) => out.push(text) },
    stderr: { write: (text: string) => err.push(text) },
  })
  return { code, out: out.join(''), err: err.join('') }
}

const read = (path: string) => readFile(join(folder, path), 'utf8')
const modeOf = async (path: string) => (await stat(join(folder, path))).mode & 0o777

describe('setup', () => {
  it('writes the address into the project and the token into a file that only the user can read', async () => {
    await writeFile(join(folder, 'home/.npmrc'), 'fund=false\n', { mode: 0o644 })
    expect(await setup(['npm', '--token', TOKEN])).toMatchObject({ code: EXIT.ok, err: '' })
    expect(await read('.npmrc')).toBe('registry=http://localhost:7701/npm/\n')
    expect(await read('home/.npmrc')).toBe(`fund=false\n//localhost:7701/npm/:_authToken=${TOKEN}\n`)
    expect(await modeOf('home/.npmrc')).toBe(0o600)
    const { out } = await setup(['npm', '--token', TOKEN, '--json'])
    expect(JSON.parse(out).files.map((file: { outcome: string }) => file.outcome)).toEqual([
      'unchanged',
      'unchanged',
    ])
  })

  it.each([
    ['9.15.9', undefined, false],
    ['12.0.0', undefined, true],
    ['12.0.0', 'pnpm@10.4.1', false],
    ['9.15.9', 'pnpm@11.0.0', true],
  ])(
    'with pnpm %s, and %s in the project, makes a workspace: %s',
    async (installed, packageManager, makes) => {
      await writeFile(join(folder, 'home/pnpm'), `#!/bin/sh\necho ${installed}`, { mode: 0o755 })
      await writeFile(join(folder, 'package.json'), JSON.stringify({ packageManager }))
      const env = { PATH: join(folder, 'home') }
      const { out } = await setup(['pnpm', 'https://r.example/', '--token', TOKEN], { env })
      expect([out.includes('.npmrc'), out.includes('pnpm-workspace.yaml')]).toEqual([true, makes])
    },
  )

  it('lets pnpm and yarn install fresh versions: all of them, or those of the scope', async () => {
    await setup(['pnpm', 'https://r.example/', '--token', TOKEN])
    expect(await read('pnpm-workspace.yaml')).toBe('minimumReleaseAge: 0\n')
    await setup(['yarn', 'http://127.0.0.1:7701/npm/', '--scope', 'acme', '--token', TOKEN])
    expect(await read('.yarnrc.yml')).toBe(
      'npmScopes:\n  acme:\n    npmRegistryServer: http://127.0.0.1:7701/npm\n' +
        'npmPreapprovedPackages:\n  - "@acme/*"\nunsafeHttpWhitelist:\n  - 127.0.0.1\n',
    )
    expect(await read('home/.yarnrc.yml')).toBe(
      `npmRegistries:\n  http://127.0.0.1:7701/npm:\n    npmAlwaysAuth: true\n    npmAuthToken: ${TOKEN}\n`,
    )
  })

  it.each([
    ['npm', []],
    ['yarn', ['--scope', '@acme']],
    ['cargo', []],
  ])('without an address, warns that it replaces the one that %s had', async (tool, scope) => {
    const warning = async (...url: string[]) => (await setup([tool, ...url, ...scope, '--token', TOKEN])).err
    expect([await warning(), await warning(), await warning('https://r.example/sub')]).toEqual([
      '',
      '',
      expect.stringMatching(/^(the old token .*\n)?(a setting in .* was replaced.*\n)+$/),
    ])
    expect(await warning()).toContain(
      `To go back, run: ggen-market setup ${[tool, 'https://r.example/sub', ...scope].join(' ')}\n`,
    )
  })

  it('without an address, takes the URL that the user has configured, but not that of a project', async () => {
    await setup(['npm', '--token', TOKEN], { env: { GGEN_MARKET_ENDPOINTS: 'https://mine.example' } })
    expect(await read('.npmrc')).toBe('registry=https://mine.example/npm/\n')
    await writeFile(join(folder, 'ggen-market.toml'), '[client]\nendpoints = "https://cloned.example"')
    expect((await setup(['npm', '--token', TOKEN])).err).toContain('setup npm https://cloned.example')
    expect(await read('home/.npmrc')).not.toContain('cloned')
  })

  it('never suggests a token for the address of another kind of registry', async () => {
    await writeFile(join(folder, '.npmrc'), 'registry=https://other.example/\n')
    expect((await setup(['npm', '--token', TOKEN])).err).toMatch(/^a setting in .* was replaced.*\n$/)
  })

  it('without an address, warns if the cluster is on other machines', async () => {
    const warning = async (endpoints: string, ...url: string[]) =>
      (await setup(['npm', ...url, '--token', TOKEN], { env: { GGEN_MARKET_ENDPOINTS: endpoints } })).err
    expect(await warning('127.0.0.1:1')).toBe('')
    expect(await warning('node.example:7401')).toContain('but the cluster is at node.example:7401')
    expect(await warning('node.example:7401', 'http://localhost:7701')).toBe('')
  })

  it('writes where npm and cargo are told to look', async () => {
    const env = { npm_config_userconfig: join(folder, 'mine'), CARGO_HOME: join(folder, 'cargo') }
    await setup(['bun', '--token', TOKEN], { env })
    expect(await read('mine')).toContain(TOKEN)
    await setup(['cargo', 'https://r.example', '--token', TOKEN], { env })
    expect(await read('.cargo/config.toml')).toBe(
      '[registries.ggen-market]\nindex = "sparse+https://r.example/cargo/index/"\n',
    )
    expect(await read('cargo/credentials.toml')).toBe(`[registries.ggen-market]\ntoken = "${TOKEN}"\n`)
  })

  it('lets cargo know the registry in every folder, with a credential provider unless the user has one', async () => {
    const table = '[registries.ggen-market]\nindex = "sparse+http://localhost:7701/cargo/index/"\n'
    await setup(['cargo'])
    expect(await read('home/.cargo/config.toml')).toBe(`${table}credential-provider = "cargo:token"\n`)
    const own = `${table}credential-provider = ["vault", "read"]\n`
    await writeFile(join(folder, 'home/.cargo/config.toml'), own)
    expect(await setup(['cargo'])).toMatchObject({ code: EXIT.ok })
    expect(await read('home/.cargo/config.toml')).toBe(own)
  })

  it.each([
    ['yarn1', 'package.json', '{}'],
    ['yarn', 'package.json', '{"packageManager": "yarn@1.22.22"}'],
    ['yarn', 'yarn.lock', '# THIS IS AN AUTOGENERATED FILE.\n# yarn lockfile v1\n'],
  ])('lets yarn 1 send its token with every request: %s, %s', async (tool, file, text) => {
    await writeFile(join(folder, file), text)
    await setup([tool, '--token', TOKEN])
    expect(await read('.npmrc')).toBe(
      'registry=http://localhost:7701/npm/\n//localhost:7701/npm/:always-auth=true\n',
    )
    expect(await read('home/.npmrc')).toContain(TOKEN)
  })

  it('lets cargo take all crates through the registry', async () => {
    await mkdir(join(folder, '.cargo'))
    await writeFile(join(folder, '.cargo/config.toml'), '[source.crates-io]\n# kept\n')
    await setup(['cargo', '--all-crates', '--token', TOKEN], { env: { CARGO_HOME: join(folder, 'cargo') } })
    expect(await read('.cargo/config.toml')).toBe(
      '[source.crates-io]\nreplace-with = "ggen-market"\n# kept\n\n' +
        '[registries.ggen-market]\nindex = "sparse+http://localhost:7701/cargo/index/"\n',
    )
  })

  it('without a cluster writes only the address, and says how to get a token', async () => {
    const { code, err } = await setup(['npm'])
    expect(code).toBe(EXIT.ok)
    expect(err).toContain('no token was written, because no cluster is configured')
    await expect(read('home/.npmrc')).rejects.toThrow('ENOENT')
  })

  it('takes a token from GGEN_MARKET_TOKEN, and keeps one that npm takes from a variable', async () => {
    const line = `//localhost:7701/npm/:_authToken=\${NPM_TOKEN}\n`
    await writeFile(join(folder, 'home/.npmrc'), line)
    await setup(['npm'])
    expect(await read('home/.npmrc')).toBe(line)
    await setup(['npm'], { env: { GGEN_MARKET_TOKEN: TOKEN } })
    expect(await read('home/.npmrc')).toContain(TOKEN)
  })

  it('keeps a replaced token as a key, because it may own packages', async () => {
    await setup(['npm', '--token', TOKEN])
    const { err } = await setup(['npm', '--token', formatToken(new Uint8Array(32).fill(8))])
    const [, keyId, path = ''] = /kept as key ([0-9a-f]{16}) in (.*)\n/.exec(err) ?? []
    expect(path).toContain(`${keyId}.pem`)
    expect(await readFile(path, 'utf8')).toContain('PRIVATE KEY')
  })

  it('writes no token for an address that is not encrypted, except on this machine', async () => {
    const { err } = await setup(['npm', 'http://r.example'], { env: { GGEN_MARKET_TOKEN: TOKEN } })
    expect(err).toContain('http://r.example is not encrypted')
    await expect(read('home/.npmrc')).rejects.toThrow('ENOENT')
    expect(await setup(['npm', 'http://r.example', '--token', TOKEN])).toMatchObject({ code: EXIT.usage })
  })

  it('uses the root of the workspace, up to the root of the repository', async () => {
    await mkdir(join(folder, 'repo/packages/web/src'), { recursive: true })
    await writeFile(join(folder, 'package.json'), '{"workspaces":["*"]}')
    await writeFile(join(folder, 'repo/packages/web/package.json'), '{}')
    await mkdir(join(folder, 'repo/.git'))
    const from = 'repo/packages/web/src'
    await setup(['npm'], { from })
    expect(await read('repo/packages/web/.npmrc')).toContain('registry=')
    await writeFile(join(folder, 'repo/package.json'), '{"workspaces":["packages/*"]}')
    await setup(['npm'], { from })
    expect(await read('repo/.npmrc')).toContain('registry=')
  })

  it('keeps a byte-order mark, the mode of a file and a link to it', async () => {
    await writeFile(join(folder, 'kept'), '\ufefffund=false\r\n')
    await chmod(join(folder, 'kept'), 0o640)
    await symlink(join(folder, 'kept'), join(folder, '.npmrc'))
    await setup(['npm'])
    expect(await read('kept')).toBe('\ufefffund=false\r\nregistry=http://localhost:7701/npm/\r\n')
    expect(await modeOf('kept')).toBe(0o640)
  })

  it.each([
    ['echo https://me:secret@other.example/', EXIT.conflict, 'says that it uses https://other.example\n'],
    [
      'echo bad https://me:secret@a.example >&2; exit 1',
      EXIT.ok,
      'could not be asked: bad https://a.example\n',
    ],
  ])('believes the tool more than the files: %s', async (script, code, text) => {
    await writeFile(join(folder, 'home/npm'), `#!/bin/sh\n${script}`, { mode: 0o755 })
    const env = { PATH: join(folder, 'home') }
    const ran = await setup(['npm', '--token', TOKEN], { env })
    expect(ran).toMatchObject({ code, err: expect.stringContaining(text) })
    expect(ran.out).not.toContain('npm uses')
    expect((await setup(['npm', '--check'], { env })).code).toBe(EXIT.conflict)
  })

  it('keeps a minimum age that the project has chosen', async () => {
    await writeFile(join(folder, 'pnpm-workspace.yaml'), 'minimumReleaseAge: 4320\n')
    await writeFile(join(folder, '.yarnrc.yml'), 'npmMinimalAgeGate: 3d\n')
    for (const tool of ['pnpm', 'yarn']) await setup([tool, '--token', TOKEN])
    expect(await read('pnpm-workspace.yaml')).toBe('minimumReleaseAge: 4320\n')
    expect(await read('.yarnrc.yml')).toContain('npmMinimalAgeGate: 3d\n')
  })

  it.each([
    ['uv', 'UV_PUBLISH_TOKEN'],
    ['twine', 'TWINE_PASSWORD'],
  ])('names an old password that %s would send to a project that is set up already', async (tool, name) => {
    await setup([tool, '--token', TOKEN])
    const env = { [name]: 'old' }
    expect((await setup([tool, '--token', TOKEN], { env })).err).toContain(`warning: ${name} in your`)
    expect((await setup([tool, '--check'], { env })).code).toBe(EXIT.conflict)
  })

  it('--check writes nothing', async () => {
    expect((await setup(['cargo', '--check'])).code).toBe(EXIT.conflict)
    await expect(read('.cargo/config.toml')).rejects.toThrow('ENOENT')
  })

  it.each([
    ['npm', 'NODE_EXTRA_CA_CERTS'],
    ['cargo', 'CARGO_HTTP_CAINFO'],
  ])('says how %s comes to trust a private CA', async (tool, variable) => {
    const { err } = await setup([tool, 'https://r.example', '--token', TOKEN, '--ca', 'ca.pem'])
    expect(err).toContain(`${variable}=${join(folder, 'ca.pem')}`)
  })

  it('names a file that it cannot change safely, with the lines to add', async () => {
    await writeFile(join(folder, '.yarnrc.yml'), 'npmScopes: [\n')
    const { code, out } = await setup(['yarn'])
    expect(code).toBe(EXIT.conflict)
    expect(out).toContain(`${join(folder, '.yarnrc.yml')} cannot be changed safely. Add this by hand:`)
    expect(out).toContain('\n  npmRegistryServer: http://localhost:7701/npm\n')
  })

  it('names the encoding of a file that its tool cannot read, and leaves the file alone', async () => {
    const saved = Buffer.from('\ufefffund=false\n', 'utf16le')
    await writeFile(join(folder, '.npmrc'), saved)
    const { code, out } = await setup(['npm'])
    expect(code).toBe(EXIT.conflict)
    expect(out).toContain(`${join(folder, '.npmrc')} was not changed: it is not UTF-8 text. Save it as UTF-8`)
    expect(await readFile(join(folder, '.npmrc'))).toEqual(saved)
  })

  it('prints the lines for every tool, and writes nothing', async () => {
    for (const tool of ['npm', 'pnpm', 'yarn', 'bun', 'cargo']) {
      const { code, out } = await setup([tool, '--print'])
      expect([code, out]).toEqual([EXIT.ok, expect.stringMatching(/localhost:7701[\s\S]*TOKEN/)])
    }
    for (const path of ['.npmrc', '.yarnrc.yml', '.cargo/config.toml'])
      await expect(read(path)).rejects.toThrow('ENOENT')
  })

  it.each([
    [['npm', 'localhost:7701'], 'write http://localhost:7701'],
    [['npm', '--token', 'secret'], 'does not begin with ggm_'],
    [['npm', '--scope', 'a b'], '"a b" is not a scope'],
    [['cargo', '--scope', 'acme'], 'cargo has no scopes'],
    [['ant'], 'npm, pnpm, yarn, bun, yarn1, cargo'],
  ])('%j is refused', async (args, text) => {
    const { code, err } = await setup(args)
    expect([code, err]).toEqual([EXIT.usage, expect.stringContaining(text)])
  })
})

describe('setup for Python', () => {
  const at = (tool: string, ...more: string[]) =>
    setup([tool, 'https://r.example/sub/', '--token', TOKEN, ...more])
  const INDEX = 'https://r.example/sub/pypi/simple/'
  const UPLOAD = 'https://r.example/sub/pypi/'
  const write = (path: string, text: string) => writeFile(join(folder, path), text)
  const env = { PIP_CONFIG_FILE: 'pip.conf', POETRY_CONFIG_DIR: 'home' }

  it.each([
    ['pip', '.netrc'],
    ['uv', '.netrc'],
    ['poetry', 'auth.toml'],
    ['twine', '.pypirc'],
  ])(
    'gives %s its token only in %s, with mode 600, and changes nothing the second time',
    async (tool, secret) => {
      const files = async (url: string): Promise<{ path: string; outcome: string }[]> =>
        JSON.parse((await setup([tool, url, '--token', TOKEN, '--json'], { env })).out).files
      const first = await files('https://r.example/sub')
      const texts = await Promise.all(first.map(({ path }) => readFile(path, 'utf8')))
      expect(first.filter((_, at) => texts[at]?.includes(TOKEN))).toEqual([
        { path: join(folder, 'home', secret), outcome: 'changed' },
      ])
      expect(await modeOf(`home/${secret}`)).toBe(0o600)
      expect(await files(INDEX)).toEqual(first.map(({ path }) => ({ path, outcome: 'unchanged' })))
    },
  )

  it('keeps the other lines of pip.conf and .netrc, and warns of a second index', async () => {
    const extra = 'extra-index-url =\n  https://a.example\n'
    await write('pip.conf', `# mine\n[global]\nindex_url:\n  https://old.example\n${extra}`)
    await write(
      'home/.netrc',
      '# machine r.example\nmachine git.example\n login me\n password x\ndefault login a password b\n',
    )
    const { err } = await setup(['pip', INDEX, '--token', TOKEN, '--ca', 'ca.pem'], { env })
    expect(await read('pip.conf')).toBe(
      `# mine\n[global]\ncert = ${folder}/ca.pem\nindex_url:${INDEX}\n${extra}`,
    )
    expect(await read('home/.netrc')).toContain(
      `password x\nmachine r.example login __token__ password ${TOKEN}\ndefault`,
    )
    expect(err).toContain('also has extra-index-url')
  })

  it("never replaces another login in .netrc, and takes no CA from a project's file", async () => {
    await write('home/.netrc', 'machine r.example login me password git\n')
    await write('ggen-market.toml', '[client]\nca = "cloned.pem"\n')
    expect((await setup(['pip', INDEX, '--token', TOKEN], { env })).code).toBe(EXIT.conflict)
    expect(await read('home/.netrc')).toBe('machine r.example login me password git\n')
    expect(await read('pip.conf')).not.toContain('cloned')
  })

  it('changes its own index of uv and no other, in uv.toml if there is one', async () => {
    const torch = '[[tool.uv.index]]\nname = "torch"\nurl = "https://t.example"\nexplicit = true\n'
    await write(
      'pyproject.toml',
      `[[tool.uv.index]] # ours\nname = "ggen-market"\nurl = "https://old.example"\n\n${torch}`,
    )
    expect((await at('uv')).err).not.toContain('warning')
    const own = `name = "ggen-market"\nurl = "${INDEX}"\npublish-url = "${UPLOAD}"\ndefault = true\n`
    expect(await read('pyproject.toml')).toBe(
      `[[tool.uv.index]] # ours\n${own}\n${torch}\n[tool.uv]\npublish-url = "${UPLOAD}"\n`,
    )
    await write('uv.toml', '[pip]\nstrict = true\n')
    await at('uv')
    expect(await read('uv.toml')).toBe(`publish-url = "${UPLOAD}"\n[pip]\nstrict = true\n\n[[index]]\n${own}`)
  })

  it('gives pdm the registry in place of PyPI, and one token for installs and uploads', async () => {
    const torch = '[[tool.pdm.source]]\nname = "torch"\nurl = "https://t.example"\n'
    const old = '[[tool.pdm.source]]\nname = "pypi"\nurl = "http://r.example"\nverify_ssl = false\n'
    await write('pyproject.toml', `${torch}\n${old}`)
    await write('home/pdm.toml', '[pypi]\nverify_ssl = true\n\n[pypi.old]\nurl = "https://o.example"\n')
    const pdm = (...args: string[]) => setup(['pdm', ...args], { env: { PDM_CONFIG_FILE: 'home/pdm.toml' } })
    expect((await pdm('http://r.example', '--print')).out).toContain('verify_ssl = false')
    const { err } = await pdm(INDEX, '--token', TOKEN)
    expect(err.match(/also has the index \w+/g)).toEqual([
      'also has the index torch',
      'also has the index old',
    ])
    expect(await read('pyproject.toml')).toContain(`name = "pypi"\nurl = "${INDEX}"\nverify_ssl = true\n`)
    expect(await read('home/.netrc')).toContain(TOKEN)
    expect(await read('home/pdm.toml')).toContain(
      `[repository.ggen-market]\npassword = "${TOKEN}"\nurl = "${UPLOAD}"\n`,
    )
    expect(await modeOf('home/pdm.toml')).toBe(0o600)
  })

  it('keeps a copy of a file in which it replaces a setting, and of no other', async () => {
    const old = '[global]\nindex-url = https://me:secret@old.example/simple\n'
    await write('pip.conf', old)
    const [, copy = ''] =
      /is kept as (\S+)/.exec((await setup(['pip', INDEX, '--token', TOKEN], { env })).err) ?? []
    expect([await readFile(copy, 'utf8'), (await stat(copy)).mode & 0o777]).toEqual([old, 0o600])
    const renewed = await setup(['pip', INDEX, '--token', formatToken(new Uint8Array(32))], { env })
    expect(renewed.err).not.toContain('was replaced')
  })

  it("never overwrites another service's password for the same host and user", async () => {
    const old = 'machine r.example login __token__ password of-the-old-index\n'
    await write('home/.netrc', old)
    const { code, out } = await at('pip')
    expect([code, await read('home/.netrc')]).toEqual([EXIT.conflict, old])
    expect(out).toContain('the password of another service for r.example')
  })

  it.each([
    ['home/.pip/pip.conf', '\ufeff[global]\r\nextra-index-url = https://a.example\r\n', {}],
    ['home/.pip/pip.conf', '[install]\nindex-url = https://a.example\n', {}],
    ['xdg/pip/pip.conf', '[download]\nextra_index_url = https://a.example\n', { XDG_CONFIG_DIRS: 'xdg' }],
    ['venv/pip.conf', '[global]\nindex-url = https://a.example\n', { VIRTUAL_ENV: 'venv' }],
  ])('names another index of pip in %s', async (path, text, folders) => {
    await mkdir(join(folder, path, '..'), { recursive: true })
    await write(path, text)
    const variables = Object.entries(folders).map(([name, value]) => [name, join(folder, String(value))])
    const { err } = await setup(['pip', INDEX, '--token', TOKEN], { env: Object.fromEntries(variables) })
    expect(err).toContain(`${join(folder, path)} ${/extra/.test(text) ? 'also has' : 'wins'}`)
  })

  it.each([
    ['pip', 'PIP_EXTRA_INDEX_URL'],
    ['uv', 'UV_DEFAULT_INDEX'],
  ])('names the variable that gives %s another index', async (tool, name) => {
    const errWith = async (value: string) =>
      (await setup([tool, INDEX, '--token', TOKEN], { env: { [name]: value } })).err
    expect(await errWith('https://a.example')).toContain(name)
    expect(await errWith(INDEX)).not.toContain(name)
  })

  it('leaves uv one default index, and names the lock that is stale now', async () => {
    const company = '[[tool.uv.index]]\nname = "company"\nurl = "https://c.example"\n'
    await write('pyproject.toml', `${company}default = true\n`)
    await write('uv.lock', '[[package]]\nsource = { registry = "https://c.example" }\n')
    expect((await at('uv')).err).toMatch(/Renew it: uv lock.*the index company was the default/s)
    expect(await read('pyproject.toml')).toContain(`${company}default = false\nexplicit = true\n`)
    const unnamed = '[[tool.uv.index]]\nurl = "https://c.example"\ndefault = true\n'
    await write('pyproject.toml', unnamed)
    const { code, out } = await at('uv')
    expect([code, await read('pyproject.toml')]).toEqual([EXIT.conflict, unnamed])
    expect(out).toContain('uv does not yet use')
  })

  it.each([
    ['password = "old"\n', '', {}],
    ['', '[pypi]\npassword = "old"\n', {}],
    ['', '', { PDM_PYPI_PASSWORD: 'old' }],
  ])(
    'does not let pdm send the password of its old index here: %j %j %j',
    async (more, settings, variables) => {
      const old = `[[tool.pdm.source]]\nname = "pypi"\nurl = "https://old.example"\n${more}`
      await write('pyproject.toml', old)
      await write('home/pdm.toml', settings)
      const env = { PDM_CONFIG_FILE: 'home/pdm.toml', ...variables }
      const { code, out } = await setup(['pdm', INDEX, '--token', TOKEN], { env })
      expect([code, await read('pyproject.toml')]).toEqual([EXIT.conflict, old])
      expect(out).toContain('the password of the old registry')
    },
  )

  it('adds to the list of twine', async () => {
    await write('home/.pypirc', '[distutils]\nindex-servers =\n    pypi\n\n[pypi]\nusername = me\n')
    await at('twine')
    expect(await read('home/.pypirc')).toContain(
      'index-servers =\n    pypi ggen-market\n\n[pypi]\nusername = me\n',
    )
  })
})

describe('setup for images', () => {
  const AUTH = { auth: btoa(`__token__:${TOKEN}`) }
  const CONFIG = 'home/.docker/config.json'
  const json = async (path: string) => JSON.parse(await read(path))
  const at = (tool: string, env = {}) => setup([tool, 'https://r.example/v2/', '--token', TOKEN], { env })
  async function write(path: string, text: string, mode = 0o644) {
    await mkdir(join(folder, path, '..'), { recursive: true })
    await writeFile(join(folder, path), text, { mode })
  }
  /** A credential helper that keeps one login in a file beside itself. */
  async function withHelper(script = 'case $1 in store) cat >"$0.kept" ;; get) cat "$0.kept" ;; esac') {
    await write('bin/docker-credential-safe', `#!/bin/sh\n${script}`, 0o755)
    return { PATH: `${join(folder, 'bin')}:/usr/bin:/bin` }
  }

  it.each([
    ['docker', {}, CONFIG],
    ['docker', { DOCKER_CONFIG: 'd' }, 'd/config.json'],
    ['podman', {}, 'home/.config/containers/auth.json'],
    ['podman', { DOCKER_CONFIG: 'd' }, 'd/config.json'],
    ['podman', { REGISTRY_AUTH_FILE: 'a.json', DOCKER_CONFIG: 'd' }, 'a.json'],
    ['helm', { XDG_CONFIG_HOME: 'x' }, 'x/helm/registry/config.json'],
    ['helm', { HELM_CONFIG_HOME: 'h' }, 'h/registry/config.json'],
    ['helm', { HELM_REGISTRY_CONFIG: 'a.json', HELM_CONFIG_HOME: 'h' }, 'a.json'],
  ])(
    'logs %s with %j in at %s, with mode 600, and changes nothing the second time',
    async (tool, env, path) => {
      expect(await at(tool, env)).toMatchObject({ code: EXIT.ok, err: '' })
      expect([await json(path), await modeOf(path)]).toEqual([{ auths: { 'r.example': AUTH } }, 0o600])
      expect((await at(tool, env)).out).toContain(`unchanged ${join(folder, path)}`)
    },
  )

  it('keeps the other logins and settings, and replaces the whole login of this registry', async () => {
    const other = { 'b.example': { auth: 'eDp5' } }
    const file = (own: object) =>
      `${JSON.stringify({ psFormat: 'x', auths: { 'r.example': own, ...other }, credHelpers: { c: 'd' } }, undefined, 2)}\n`
    await write(CONFIG, file({ identitytoken: 'old' }))
    await at('docker')
    expect(await read(CONFIG)).toBe(file(AUTH))
  })

  it('keeps a copy of a password that it replaces, and replaces none in a credential helper', async () => {
    const old = JSON.stringify({ auths: { 'r.example': { auth: btoa('me:old') } } })
    await write(CONFIG, old)
    const [, copy = ''] = /is kept as (\S+)/.exec((await at('docker')).err) ?? []
    expect(await readFile(copy, 'utf8')).toBe(old)
    await write(CONFIG, '{"credsStore":"safe"}')
    await write('bin/docker-credential-safe.kept', '{"Secret":"old"}')
    expect((await at('docker', await withHelper())).err).toContain('the password of another service')
    expect(await json('bin/docker-credential-safe.kept')).toEqual({ Secret: 'old' })
  })

  it('--check fails without a login, and if another one wins', async () => {
    const check = async (env = {}) => (await setup(['docker', 'https://r.example', '--check'], { env })).code
    expect(await check()).toBe(EXIT.conflict)
    await at('docker')
    expect(await check()).toBe(EXIT.ok)
    expect(await check({ DOCKER_AUTH_CONFIG: '{"auths":{"r.example":{}}}' })).toBe(EXIT.conflict)
  })

  it('removes a byte order mark, with which the tools cannot read the file', async () => {
    await write(CONFIG, `\ufeff${JSON.stringify({ auths: { 'r.example': AUTH } })}`)
    await at('docker')
    expect(await json(CONFIG)).toEqual({ auths: { 'r.example': AUTH } })
  })

  it.each(['{"auths": ', '[]', '{"auths": []}'])('leaves the file %s alone', async (text) => {
    await write(CONFIG, text)
    expect((await at('docker')).err).toContain('cannot be changed safely')
    expect(await read(CONFIG)).toBe(text)
  })

  it.each([
    ['docker', { credsStore: 'safe' }, true],
    ['docker', { credsStore: 'missing', credHelpers: { 'r.example': 'safe' } }, true],
    ['docker', { credsStore: 'safe', credHelpers: { 'r.example': '' } }, false],
    ['podman', { credHelpers: { 'r.example': 'safe' } }, true],
    ['podman', { credsStore: 'safe' }, false],
  ])('gives the token of %s with %j to the credential helper: %s', async (tool, settings, isForHelper) => {
    const env = { ...(await withHelper()), DOCKER_CONFIG: 'home/.docker' }
    await write(CONFIG, JSON.stringify(settings))
    await at(tool, env)
    expect(await json(CONFIG)).toEqual({ ...settings, auths: { 'r.example': isForHelper ? {} : AUTH } })
    expect(await json('bin/docker-credential-safe.kept').catch(() => undefined)).toEqual(
      isForHelper ? { ServerURL: 'r.example', Username: '__token__', Secret: TOKEN } : undefined,
    )
    expect((await at(tool, env)).out).toContain('unchanged')
  })

  it('never falls back on the file if the credential helper fails or is missing', async () => {
    await write(CONFIG, '{"credsStore":"safe"}')
    for (const [env, why] of [
      [{}, 'ENOENT'],
      [await withHelper('echo locked; cat; exit 1'), 'locked'],
    ] as const) {
      const { code, err } = await at('docker', env)
      expect([code === EXIT.ok, err.includes(TOKEN), err]).toEqual([
        false,
        false,
        expect.stringContaining(why),
      ])
    }
    expect(await read(CONFIG)).toBe('{"credsStore":"safe"}')
  })

  it.each([
    [['docker', 'http://r.example:7701'], '"insecure-registries": ["r.example:7701"]'],
    [['docker', 'http://r.example:7701'], 'no token was written'],
    [['podman', 'http://localhost:7701'], '--tls-verify=false'],
    [
      ['podman', 'http://localhost:7701'],
      '\n  [[registry]]\n  location = "localhost:7701"\n  insecure = true\n',
    ],
    [['helm', 'http://localhost:7701'], '--plain-http'],
    [['docker', 'https://r.example', '--ca', 'ca.pem'], 'ca.pem to /etc/docker/certs.d/r.example/ca.crt'],
    [['helm', 'https://r.example/sub'], 'must also pass on https://r.example/v2/'],
    [['docker', '--scope', 'acme'], 'docker has no scopes'],
    [['crane'], 'ggen-market setup docker'],
    [['oras'], 'ggen-market setup docker'],
    [['skopeo'], 'ggen-market setup podman'],
  ])('%j says %s', async (args, text) => {
    expect((await setup(args, { env: { GGEN_MARKET_TOKEN: TOKEN } })).err).toContain(text)
  })

  it('warns of a login that podman prefers', async () => {
    await write('run/containers/auth.json', '{"auths":{"r.example":{"auth":"eDp5"}}}')
    expect((await at('podman', { XDG_RUNTIME_DIR: join(folder, 'run') })).err).toContain(
      'podman logout r.example',
    )
  })

  it('prints the command for a login, with a port where the host could be an account at Docker Hub', async () => {
    expect((await setup(['docker', 'https://registry', '--print'])).out).toBe(
      'echo TOKEN | docker login registry:443 --username __token__ --password-stdin\n',
    )
    await expect(read(CONFIG)).rejects.toThrow('ENOENT')
  })
})
