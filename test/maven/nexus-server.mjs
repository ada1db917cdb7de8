// The open-source core of Nexus, as Maven Central has it.
import { execFileSync, spawn } from 'node:child_process'
import { hash } from 'node:crypto'
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { CACHE, fileAt } from './upstream.mjs'

const VERSION = '3.71.0-06'
const NAME = `nexus-base-template-${VERSION}`
const ZIP_PATH = `org/sonatype/nexus/assemblies/nexus-base-template/${VERSION}/${NAME}.zip`
const ZIP_FILE = join(CACHE, 'repository', ZIP_PATH)
const ZIP_SHA256 = '432bb2bf10c4c04dfb36ad87796cfaaf4f747eb9db54e6634bb4576ffe891f17'
const DOWNLOAD_TRIES_MAX = 3
/** It is free, because the test has a network of its own. */
const PORT = 8081
const NEXUS_URL = `http://127.0.0.1:${PORT}`
const HEADERS = { authorization: `Basic ${btoa('admin:admin123')}` }
const START_MS_MAX = 600_000
const POLL_MS = 500

export async function downloadNexus() {
  for (let tries = 0; tries < DOWNLOAD_TRIES_MAX; tries++) {
    const zip = await fileAt(ZIP_PATH, true).catch(console.error)
    if (zip !== undefined && hash('sha256', zip) === ZIP_SHA256) return
    rmSync(ZIP_FILE, { force: true })
  }
  throw new Error(`${ZIP_PATH} cannot be downloaded, or has another hash`)
}

/** Starts a Nexus without repositories. It ends with this process. */
export async function startNexus() {
  const folder = mkdtempSync(join(tmpdir(), 'ggen-market-nexus-'))
  execFileSync('unzip', ['-q', ZIP_FILE, '-d', folder])
  const data = join(folder, 'data')
  for (const name of ['etc', 'log', 'tmp']) mkdirSync(join(data, name), { recursive: true })
  const properties = [
    'application-host=127.0.0.1',
    `application-port=${PORT}`,
    'nexus.security.randompassword=false',
    // The default repositories include a proxy of Central.
    'nexus.skipDefaultRepositories=true',
  ]
  writeFileSync(join(data, 'etc/nexus.properties'), properties.join('\n'))
  const env = {
    PATH: process.env.PATH,
    KARAF_DATA: data,
    JAVA_OPTS: `-Xmx1200m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Duser.home=${data}`,
  }
  const logFile = join(folder, 'console.log')
  const log = openSync(logFile, 'w')
  const child = spawn('bash', [join(folder, NAME, 'bin/nexus'), 'server'], {
    env,
    stdio: ['ignore', log, log],
  })
  process.once('exit', () => {
    child.kill('SIGKILL')
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  })
  const endMs = Date.now() + START_MS_MAX
  while (!(await call('status/writable').catch(() => undefined))) {
    if (child.exitCode !== null || child.signalCode !== null || Date.now() > endMs)
      throw new Error(
        `Nexus does not start. It needs Java 17:\n${readFileSync(logFile, 'utf8').slice(-3_000)}`,
      )
    await pause(POLL_MS)
  }
  const repositories = await (await call('repositories')).json()
  if (repositories.length > 0) throw new Error('Nexus has made its default repositories')
  await call('blobstores/file', { name: 'files', path: 'files' })
}

/**
 * Adds a group of one hosted repository, followed by a proxy for each upstream.
 * @returns where to read (`url`), where to deploy (`deployUrl`), and the `headers` for both
 */
export async function addNexusGroup(name, upstreams) {
  const storage = { blobStoreName: 'files', strictContentTypeValidation: false }
  const common = { online: true, storage, maven: { versionPolicy: 'MIXED', layoutPolicy: 'PERMISSIVE' } }
  const hosted = `${name}-hosted`
  await call('repositories/maven/hosted', {
    ...common,
    name: hosted,
    storage: { ...storage, writePolicy: 'ALLOW' },
  })
  for (const upstream of upstreams)
    await call('repositories/maven/proxy', {
      ...common,
      name: upstream.name,
      proxy: { remoteUrl: upstream.url, contentMaxAge: -1, metadataMaxAge: 1440 },
      negativeCache: { enabled: true, timeToLive: 1440 },
      // With `autoBlock`, a 401 would turn the proxy off for a time.
      httpClient: { blocked: false, autoBlock: false },
    })
  const memberNames = [hosted, ...upstreams.map((each) => each.name)]
  await call('repositories/maven/group', { name, online: true, storage, group: { memberNames } })
  return {
    url: `${NEXUS_URL}/repository/${name}`,
    deployUrl: `${NEXUS_URL}/repository/${hosted}`,
    headers: HEADERS,
  }
}

async function call(path, body) {
  const answer = await fetch(`${NEXUS_URL}/service/rest/v1/${path}`, {
    method: body === undefined ? 'GET' : 'POST',
    headers: { ...HEADERS, 'content-type': 'application/json' },
    body: JSON.stringify(body),
  })
  if (!answer.ok) throw new Error(`Nexus answers ${path} with ${answer.status}: ${await answer.text()}`)
  return answer
}
