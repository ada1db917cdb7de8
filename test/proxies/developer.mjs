// A developer on a machine of their own, who knows the registry by its name alone. npm has its default retries and timeouts.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { succeeded, until } from './condition.mjs'
import { COMMAND, NAME } from './registry.mjs'

/** A command that takes longer has stopped, as far as a person can tell. */
const LIMIT = { timeout: 150_000, killSignal: 'SIGKILL' }
/** For `ggen-market`, which packs, sends and checks a large package. */
const LARGE_MS_MAX = 600_000
/** One `npm publish` sends so many packages, so that each node gets some. */
const WORKSPACES = 6

export class Developer {
  #publishes = 0

  constructor(network, folder, proxy, token) {
    Object.assign(this, { proxy, token, home: join(folder, `user-${proxy.name}`) })
    this.machine = network.add(`user-${proxy.name}`, proxy.address.replace(/\d+$/, '1$&'), {
      [NAME]: proxy.address,
    })
    this.env = {
      PATH: process.env.PATH,
      HOME: this.home,
      NODE_EXTRA_CA_CERTS: proxy.certificate,
      // The settings of this machine do not count.
      npm_config_globalconfig: join(this.home, 'no-npmrc'),
    }
    this.write('.npmrc', `registry=https://${NAME}/npm/\n//${NAME}/npm/:_authToken=${token}\n`)
  }

  /** Makes a project with its lock file. */
  async lock(dependencies) {
    this.dependencies = dependencies
    this.write('app/package.json', JSON.stringify({ name: 'app', version: '1.0.0', dependencies }))
    await this.npm('app', 'install', '--package-lock-only')
  }

  /** `npm ci` with a cold cache. npm checks the hash of each tarball. @returns its output */
  async install() {
    const cache = join(this.home, 'cold-cache')
    rmSync(cache, { recursive: true, force: true })
    const output = await this.npm('app', 'ci', '--cache', cache)
    const installed = readdirSync(join(this.home, 'app/node_modules/@acme')).map((name) => `@acme/${name}`)
    assert.deepEqual(installed.sort(), Object.keys(this.dependencies).sort())
    return output
  }

  /**
   * `npm publish` of new versions. Each must then be in the registry, with the hash that npm printed.
   * @param mayBeStale whether the proxy may ask a node with old data, which does not know the versions
   */
  async publish({ mayBeStale = false } = {}) {
    const version = `1.0.${this.#publishes++}`
    this.write('library/package.json', JSON.stringify({ private: true, workspaces: ['part-*'] }))
    for (let i = 0; i < WORKSPACES; i++) {
      const manifest = { name: `${this.proxy.name}-part-${i}`, version, license: 'MIT' }
      this.write(`library/part-${i}/package.json`, JSON.stringify(manifest))
      // More than HAProxy keeps for a retry, so there npm has to send it again.
      this.write(`library/part-${i}/payload`, randomBytes(40_000))
    }
    const ended = await this.#run('library', ['publish', '--workspaces', '--json'])
    const published = Object.values(JSON.parse(succeeded(`npm publish behind ${this.proxy.name}`, ended)))
    assert.equal(published.length, WORKSPACES)
    for (const { name, integrity } of published) {
      const headers = { authorization: `Bearer ${this.token}` }
      const { status, body } = await until(`${name} is found behind ${this.proxy.name}`, async () => {
        const answer = await this.proxy.send('GET', `/npm/${name}/${version}`, headers)
        return mayBeStale && answer.status === 404 ? undefined : answer
      })
      assert.equal(status, 200, body)
      assert.equal(JSON.parse(body).dist.integrity, integrity)
    }
  }

  async npm(project, ...args) {
    const ended = await this.#run(project, args)
    succeeded(`npm ${args[0]} behind ${this.proxy.name}`, ended)
    return ended.output
  }

  /** Runs `ggen-market` with the public address. */
  async market(project, ...words) {
    const env = { ...this.env, GGEN_MARKET_TOKEN: this.token }
    const args = [COMMAND, ...words, '--endpoint', `https://${NAME}`]
    const ended = await this.machine.run(process.execPath, args, {
      cwd: join(this.home, project),
      env,
      ...LIMIT,
      timeout: LARGE_MS_MAX,
    })
    succeeded(`ggen-market ${words.join(' ')} behind ${this.proxy.name}`, ended)
  }

  write(path, content) {
    mkdirSync(dirname(join(this.home, path)), { recursive: true })
    writeFileSync(join(this.home, path), content)
  }

  #run(project, args) {
    return this.machine.run('npm', args, { cwd: join(this.home, project), env: this.env, ...LIMIT })
  }
}
