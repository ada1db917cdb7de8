import { execFileSync, type SpawnOptions, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { rootFile } from './nodes.js'
import { pythonPrograms } from './python-tools.js'
import { stopProcess } from './stop-process.js'

const READY_MS = 60_000
/** devpi-server prints a line for each request, and its libraries warn at each start. Without bytecode files, each start takes seconds. */
const QUIET = {
  stdio: ['ignore', 'ignore', 'inherit'],
  env: { ...process.env, PYTHONWARNINGS: 'ignore', PYTHONDONTWRITEBYTECODE: '' },
} satisfies SpawnOptions

/** A running Python index. It ends with this process at the latest. */
export interface PythonIndex {
  /** Address of the simple API, without a slash at the end. */
  readonly simple: string
  readonly upload: string
  /** `USER:PASSWORD`, for uploads. */
  readonly login: string
  stop(): Promise<void>
}

/** Starts pypiserver as its README says for many packages: with its directory cache, in four workers of gunicorn. Anyone may upload. */
export async function startPypiserver(packages: string): Promise<PythonIndex> {
  mkdirSync(packages, { recursive: true })
  const host = await freeAddress()
  const settings = 'backend_arg="cached-dir", disable_fallback=True, authenticate=[], password_file="."'
  const app = `pypiserver:app(roots=[${JSON.stringify(packages)}], ${settings})`
  const args = ['--workers', '4', '--bind', host, '--log-level', 'error', app]
  const stop = await serve(join(pythonPrograms('peers'), 'gunicorn'), args, `http://${host}/health`)
  return { simple: `http://${host}/simple`, upload: `http://${host}/`, login: 'any:one', stop }
}

/** Starts devpi-server with one index, and no mirror of PyPI. In front of it runs nginx, with the settings that `devpi-gen-config` writes. */
export async function startDevpi(folder: string): Promise<{ alone: PythonIndex; behindNginx: PythonIndex }> {
  mkdirSync(folder)
  const programs = pythonPrograms('peers')
  const run = (name: string, ...args: string[]) =>
    execFileSync(join(programs, name), args, { ...QUIET, cwd: folder })
  const [own, front] = [await freeAddress(), await freeAddress()]
  const state = ['--serverdir', join(folder, 'state')]
  const args = [...state, '--host', '127.0.0.1', '--port', own.replace(/.*:/, '')]
  run('devpi-init', ...state, '--no-root-pypi')
  // Idle connections count towards its limit of 100. Above it, new ones wait for up to two minutes.
  const limit = ['--connection-limit', '500']
  const stop = await serve(join(programs, 'devpi-server'), [...args, ...limit], `http://${own}/+api`)
  // A token spares it a password hash for each upload.
  const { result } = await sendJson('POST', `http://${own}/+login`, { user: 'root', password: '' })
  const login = `root:${result.password}`
  await sendJson('PUT', `http://${own}/root/bench`, { bases: [] }, login)

  run('devpi-gen-config', ...args, '--outside-url', `http://${front}`)
  const site = readFileSync(join(folder, 'gen-config/nginx-devpi.conf'), 'utf8')
    .replace(/listen \d+/, `listen ${front}`)
    .replace('http://localhost:', 'http://127.0.0.1:')
  const stopNginx = await startNginx(folder, site, `http://${front}/+api`)
  const at = (host: string) => ({
    simple: `http://${host}/root/bench/+simple`,
    upload: `http://${host}/root/bench/`,
    login,
  })
  return { alone: { ...at(own), stop }, behindNginx: { ...at(front), stop: stopNginx } }
}

/** @param site what stands in its block `http`. @returns what stops it */
export function startNginx(folder: string, site: string, health: string): Promise<() => Promise<void>> {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (each) => `${each}_temp_path ${each};`,
  )
  const settings = [
    `daemon off; user ${userInfo().username}; pid nginx.pid; worker_processes auto; events {}`,
    `http { access_log off; sendfile on; ${temporary.join(' ')}\n${site}}`,
  ]
  writeFileSync(join(folder, 'nginx.conf'), settings.join('\n'))
  return serve('nginx', ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr'], health)
}

export function basicAuthorization(login: string): string {
  return `Basic ${Buffer.from(login).toString('base64')}`
}

async function sendJson(method: string, url: string, body: object, login?: string) {
  const json = { accept: 'application/json', 'content-type': 'application/json' }
  const headers = { ...json, ...(login && { authorization: basicAuthorization(login) }) }
  const answer = await fetch(url, { method, headers, body: JSON.stringify(body) })
  if (!answer.ok) throw new Error(`${method} ${url}: ${answer.status} ${await answer.text()}`)
  return (await answer.json()) as { result: { password?: string } }
}

export async function freeAddress(): Promise<string> {
  const { freePorts } = (await import(rootFile('test/chaos/node-facts.mjs'))) as {
    freePorts(count: number): Promise<number[]>
  }
  return `127.0.0.1:${(await freePorts(1))[0]}`
}

/** Starts a server, and waits until `health` answers. @returns what stops it */
export async function serve(
  program: string,
  args: readonly string[],
  health: string,
): Promise<() => Promise<void>> {
  const child = spawn(program, args, QUIET)
  await once(child, 'spawn')
  // SIGKILL would leave its workers behind.
  process.once('exit', () => child.kill('SIGTERM'))
  for (const endMs = Date.now() + READY_MS; Date.now() < endMs && child.exitCode === null; await pause(100))
    if ((await fetch(health).catch(() => undefined))?.ok) return () => stopProcess(child)
  throw new Error(`${program} did not start`)
}
