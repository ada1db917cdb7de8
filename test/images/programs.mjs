// The programs of `make images`, and a machine for them on which they find no other engine, login or image.
import { execFile, execFileSync, spawn, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, openSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { until } from '../proxies/condition.mjs'
import { hideFolder } from '../proxies/network.mjs'

const SUITE = 'github.com/opencontainers/distribution-spec/conformance'
const SUITE_VERSION = 'v0.0.0-20260831232431-97274622c111'
const NAMES = ['docker', 'dockerd', 'ctr', 'podman', 'skopeo', 'crane', 'oras', 'helm']
/** In memory, and seen by this test alone. */
const FOLDER = '/run/images'

/** Returns the path of each program: from its variable, such as CRANE, else from PATH. Go builds the conformance suite once. */
export function findPrograms() {
  const found = NAMES.map((name) => {
    const wanted = process.env[name.toUpperCase()] || name
    const path = spawnSync('sh', ['-c', 'command -v "$0"', wanted], { encoding: 'utf8' }).stdout.trim()
    if (path === '')
      throw new Error(`${wanted} is missing. On Debian, with micromamba: make check ONLY=images INSTALL=1`)
    return [name, path]
  })
  return { ...Object.fromEntries(found), conformance: process.env.CONFORMANCE || buildSuite() }
}

function buildSuite() {
  const cache = process.env.XDG_CACHE_HOME || join(homedir(), '.cache')
  const GOBIN = join(cache, 'ggen-marketplace/programs', `conformance-${SUITE_VERSION}`)
  const path = join(GOBIN, 'conformance')
  if (!existsSync(path))
    execFileSync('go', ['install', `${SUITE}@${SUITE_VERSION}`], {
      env: { ...process.env, GOBIN },
      stdio: 'inherit',
    })
  return path
}

/**
 * Call it in new network and mount namespaces.
 * @returns the folder of the `programs`, the `env` of their users, and `startDocker`, which starts the engine unless it runs
 */
export function prepareMachine(paths) {
  execFileSync('ip', ['link', 'set', 'lo', 'up'])
  for (const each of ['/run', '/dev/shm', '/etc/docker', '/opt/containerd', '/var/lib/containers'])
    hideFolder(each)
  const programs = join(FOLDER, 'bin')
  mkdirSync(programs, { recursive: true })
  for (const [name, path] of Object.entries(paths)) symlinkSync(path, join(programs, name))
  const env = {
    PATH: `${programs}:/usr/sbin:/usr/bin:/sbin:/bin`,
    DOCKER_HOST: `unix://${FOLDER}/docker.sock`,
    CONTAINERD_ADDRESS: `${FOLDER}/exec/containerd/containerd.sock`,
    CONTAINERS_CONF: join(FOLDER, 'containers.conf'),
    STORAGE_DRIVER: 'vfs',
  }
  writeFileSync(env.CONTAINERS_CONF, '[engine]\ncgroup_manager = "cgroupfs"\nevents_logger = "none"\n')
  let started
  return { programs, env, startDocker: () => (started ??= startDocker(env)) }
}

async function startDocker(env) {
  const places = ['--host', env.DOCKER_HOST, '--data-root', `${FOLDER}/data`, '--exec-root', `${FOLDER}/exec`]
  // It runs no container.
  const bare = ['--bridge=none', '--iptables=false', '--ip-forward=false', '--storage-driver=vfs']
  const log = join(FOLDER, 'docker.log')
  const out = openSync(log, 'a')
  const engine = spawn('dockerd', [...places, ...bare], { env, stdio: ['ignore', out, out] })
  await until('the docker engine answers', () => {
    if (engine.exitCode !== null)
      throw new Error(`dockerd has ended:\n${readFileSync(log, 'utf8').slice(-1_500)}`)
    return promisify(execFile)('docker', ['version'], { env }).catch(() => undefined)
  })
}
