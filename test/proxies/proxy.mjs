// nginx, HAProxy and Caddy, each on a machine of its own. They run the files of deploy/proxies, with only the folder of the certificate changed.
import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { request } from 'node:https'
import { join } from 'node:path'
import { pipeline, Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { until } from './condition.mjs'
import { hideFolder } from './network.mjs'
import { NAME } from './registry.mjs'

export const PROXIES = {
  nginx: {
    address: '10.0.0.9',
    file: 'nginx.conf',
    args: (file) => ['-c', file, '-e', 'stderr', '-g', `daemon off; pid ${file}.pid;`],
  },
  haproxy: { address: '10.0.0.10', file: 'haproxy.cfg', args: (file) => ['-db', '-f', file] },
  caddy: {
    address: '10.0.0.11',
    file: 'Caddyfile',
    args: (file) => ['run', '--config', file, '--adapter', 'caddyfile'],
  },
}

/** Writes a self-signed certificate and its key into a folder. @returns the file of the certificate */
export function makeCertificate(folder) {
  const [certificate, key] = [join(folder, 'fullchain.pem'), join(folder, 'privkey.pem')]
  const kind = ['-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes']
  const name = ['-subj', `/CN=${NAME}`, '-addext', `subjectAltName=DNS:${NAME}`]
  // uv refuses a server whose certificate is that of a CA.
  const leaf = ['-addext', 'basicConstraints=critical,CA:FALSE']
  execFileSync('openssl', ['req', ...kind, ...name, ...leaf, '-keyout', key, '-out', certificate], {
    stdio: 'pipe',
  })
  copyFileSync(key, `${certificate}.key`)
  return certificate
}

export class ReverseProxy {
  #hasEnded = false

  /**
   * Starts it.
   * @param folder has the certificate
   * @param options `source`: another configuration than the shipped one. `edit`: changes its text. `machine` and `address`: of a second proxy of a kind
   */
  constructor(network, folder, name, options = {}) {
    const { address, file, args, source, machine = name, edit = String } = { ...PROXIES[name], ...options }
    Object.assign(this, { name, address, certificate: join(folder, 'fullchain.pem') })
    const home = join(folder, machine)
    mkdirSync(home)
    const shipped = readFileSync(source ?? new URL(`../../deploy/proxies/${file}`, import.meta.url), 'utf8')
    writeFileSync(join(home, file), edit(shipped).replaceAll('/etc/ssl/packages', folder))
    if (name === 'nginx') for (const each of ['/var/lib/nginx', '/var/log/nginx']) hideFolder(each)
    this.log = join(home, 'log')
    const log = openSync(this.log, 'a')
    const spawning = { env: { PATH: process.env.PATH, HOME: home }, stdio: ['ignore', log, log] }
    const child = network.add(machine, address).spawn(name, args(join(home, file)), spawning)
    child.once('exit', () => {
      this.#hasEnded = true
    })
  }

  /** Sends a request through it, and returns the answer as a stream. */
  open(method, path, headers, body) {
    const to = { host: this.address, servername: NAME, ca: readFileSync(this.certificate), agent: false }
    const options = { ...to, method, path, headers: { host: NAME, ...headers }, timeout: 120_000 }
    return new Promise((resolve, reject) => {
      const sent = request(options, resolve).on('error', reject)
      sent.once('timeout', () => sent.destroy(new Error(`${this.name} is silent about ${path}`)))
      if (body instanceof Readable) pipeline(body, sent, (error) => error && reject(error))
      else sent.end(body)
    })
  }

  async send(method, path, headers = {}, body = undefined) {
    const answer = await this.open(method, path, headers, body)
    return { status: answer.statusCode, headers: answer.headers, body: await text(answer) }
  }

  /** Waits until it takes turns between exactly so many gateways. Each gateway begins the ids of its requests in its own way. */
  untilUses(count) {
    return until(`${this.name} uses ${count} gateways`, async () => {
      if (this.#hasEnded) throw new Error(`${this.name} has ended:\n${readFileSync(this.log, 'utf8')}`)
      const gateways = new Set()
      for (let sent = 0; sent < 6; sent++) {
        const answer = await this.send('GET', '/npm/-/ping').catch(() => undefined)
        if (answer?.status !== 200) return false
        gateways.add(answer.headers['x-request-id'].split('-')[0])
      }
      return gateways.size === count
    })
  }
}
