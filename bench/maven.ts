import { execFileSync } from 'node:child_process'
import { hash, randomBytes } from 'node:crypto'
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { formatToken } from '../src/trust/token-text.js'
import { MIT, pathOf, pomOf } from '../test/integration/pom-fixture.js'
import type { Bed } from './bed.js'
import { type Figure, ratioFigure } from './figure.js'
import { startGateway } from './gateway.js'
import { load, rateOfAll, rounds } from './load.js'
import { GITEA } from './needs.js'
import { claim, createToken } from './nodes.js'
import { NpmClient } from './npm-client.js'
import { freeAddress, serve, startNginx } from './python-peers.js'

const SIZES = {
  versions: 50,
  jarBytes: 50_000,
  readMs: 2_000,
  readsInFlight: 64,
  deploys: 40,
  deploysInFlight: 4,
}
const METADATA = 'com/acme/web/maven-metadata.xml'
const JAR = pathOf('com.acme:web:1.0', '.jar')

/** Each ends something that was started. */
type Stops = (() => unknown)[]

interface Repository {
  /** Without a slash at the end. */
  readonly url: string
  readonly token: string
}

/** A private Maven repository, beside that of Gitea and beside nginx. */
export async function* maven(bed: Bed): AsyncIterable<Figure> {
  const cluster = await bed.cluster(1)
  await using admin = await claim(await cluster.leader())
  const seed = randomBytes(32)
  await createToken(admin, seed, 'publisher')
  const front = await startGateway(cluster)
  const stops: Stops = []
  await using _ = {
    async [Symbol.asyncDispose]() {
      for (const stop of stops.toReversed()) await stop()
    },
  }
  stops.push(front.stop)
  const ours = { url: `${front.address}/maven`, token: formatToken(seed) }
  const gitea = await startGitea(stops)
  for (const each of [ours, gitea])
    for (let minor = 0; minor < SIZES.versions; minor++) await deploy(each, `com.acme:web:1.${minor}`)
  const nginx = await copyToNginx(stops, join(bed.folder, 'nginx'), ours)

  for (const [name, path] of Object.entries({ 'metadata of 50 versions': METADATA, 'jar of 50 KB': JAR })) {
    const readers = [ours, gitea, nginx].map(({ url, token }) => new NpmClient(url, token))
    const spell = { inFlight: SIZES.readsInFlight, forMs: SIZES.readMs }
    const column = await inTurns(
      bed,
      readers,
      async (each) => (await load(spell, () => each.get(`/${path}`, '*/*'))).perSecond,
    )
    yield ratioFigure(
      `${name}, beside Gitea`,
      'requests/s',
      column(0),
      { name: 'Gitea', values: column(1) },
      atLeast(3),
    )
    yield ratioFigure(`${name}, beside nginx`, 'requests/s', column(0), { name: 'nginx', values: column(2) })
  }
  let deployed = 0
  const column = await inTurns(bed, [ours, gitea], (each) => {
    const ids = Array.from(
      { length: SIZES.deploys },
      () => `com.acme:lib${deployed % SIZES.deploys}:1.${deployed++}`,
    )
    return rateOfAll(ids, SIZES.deploysInFlight, (id) => deploy(each, id))
  })
  yield ratioFigure(
    'deploy, beside Gitea',
    'deploys/s',
    column(0),
    { name: 'Gitea', values: column(1) },
    atLeast(1),
  )
}

function atLeast(of: number) {
  return { kind: 'ratio at least', of } as const
}

/** @returns the rates of one subject in all rounds, by its position */
async function inTurns<T>(bed: Bed, subjects: readonly T[], measure: (subject: T) => Promise<number>) {
  const results = await rounds(bed.rounds, async () => {
    const rates: number[] = []
    for (const subject of subjects) rates.push(await measure(subject))
    return rates
  })
  return (at: number) => results.map((rates) => rates[at] ?? Number.NaN)
}

/** Sends the requests of Maven 3.8: jar, POM and metadata, each with two checksums. */
async function deploy({ url, token }: Repository, id: string): Promise<void> {
  const headers = { authorization: `Bearer ${token}` }
  const metadata = pathOf(id, '').replace(/[^/]*\/[^/]*$/, 'maven-metadata.xml')
  const put = async (path: string, body: string | Buffer) => {
    const answer = await fetch(`${url}/${path}`, { method: 'PUT', headers, body: body as BodyInit })
    const text = await answer.text()
    if (!answer.ok) throw new Error(`${answer.url}: ${answer.status} ${text}`)
  }
  const upload = async (path: string, body: string | Buffer) => {
    await put(path, body)
    for (const algorithm of ['sha1', 'md5']) await put(`${path}.${algorithm}`, hash(algorithm, body))
  }
  await upload(pathOf(id, '.jar'), randomBytes(SIZES.jarBytes))
  await upload(pathOf(id, '.pom'), pomOf(id, MIT))
  await upload(metadata, await (await fetch(`${url}/${metadata}`, { headers })).text())
}

async function copyToNginx(stops: Stops, folder: string, { url, token }: Repository): Promise<Repository> {
  for (const path of [METADATA, JAR]) {
    const answer = await fetch(`${url}/${path}`, { headers: { authorization: `Bearer ${token}` } })
    mkdirSync(dirname(join(folder, 'files', path)), { recursive: true })
    writeFileSync(join(folder, 'files', path), Buffer.from(await answer.arrayBuffer()))
  }
  const host = await freeAddress()
  const site = `server { listen ${host}; root files; keepalive_requests 100000; location = /health { return 200; } }`
  stops.push(await startNginx(folder, site, `http://${host}/health`))
  return { url: `http://${host}`, token }
}

/** With SQLite and its other defaults. It refuses to run as root. */
async function startGitea(stops: Stops): Promise<Repository> {
  const folder = mkdtempSync(join(tmpdir(), 'bench-gitea-'))
  stops.push(() => rmSync(folder, { recursive: true, force: true }))
  chmodSync(folder, 0o777)
  const host = await freeAddress()
  const settings = [
    ['[server]', 'HTTP_ADDR = 127.0.0.1', `HTTP_PORT = ${host.split(':')[1]}`, 'DISABLE_SSH = true'],
    ['[database]', 'DB_TYPE = sqlite3', 'SQLITE_JOURNAL_MODE = WAL', 'SQLITE_TIMEOUT = 30000'],
    [
      '[security]',
      'INSTALL_LOCK = true',
      '[log]',
      'LEVEL = Error',
      '[cron.update_checker]',
      'ENABLED = false',
    ],
  ]
  const file = join(folder, 'app.ini')
  writeFileSync(file, settings.flat().join('\n'))
  chmodSync(file, 0o666)
  const asNobody =
    process.getuid?.() === 0 ? ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'] : []
  const command = [...asNobody, 'env', `HOME=${folder}`, GITEA, '--work-path', folder, '--config', file]
  const [program = '', ...args] = command
  const run = (words: string) => execFileSync(program, [...args, ...words.split(' ')], { encoding: 'utf8' })
  run('migrate')
  run(
    'admin user create --username ada --random-password --email ada@example.org --must-change-password=false',
  )
  const token = run('admin user generate-access-token --username ada --scopes write:package --raw').trim()
  stops.push(await serve(program, [...args, 'web'], `http://${host}/api/healthz`))
  return { url: `http://${host}/api/packages/ada/maven`, token }
}
