import { execFile } from 'node:child_process'
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { COMMAND, compileCommand } from './compiled-command.js'

let home: string
beforeAll(async () => {
  await compileCommand()
  home = await mkdtemp(join(tmpdir(), 'ggen-loaded-'))
})
afterAll(() => rm(home, { recursive: true, force: true }))

/** Returns the names of the files that a command loads, from Node's coverage report. */
async function filesOf(...args: string[]): Promise<string[]> {
  const folder = await mkdtemp(join(home, 'coverage-'))
  const env = { PATH: process.env.PATH, GGEN_MARKET_HOME: home, NODE_V8_COVERAGE: folder }
  await new Promise((resolve) => execFile(process.execPath, [COMMAND, ...args], { env }, resolve))
  const reports = await Promise.all(
    (await readdir(folder)).map((name) => readFile(join(folder, name), 'utf8')),
  )
  return reports
    .flatMap((report) => (JSON.parse(report) as { result: { url: string }[] }).result)
    .filter(({ url }) => url.startsWith('file:'))
    .map(({ url }) => basename(url))
}

test.each(['--version', '--help'])('%s loads the program and none of its commands', async (flag) => {
  const files = await filesOf(flag)
  expect(files).toContain('program.js')
  expect(files).not.toContain('command.js')
  expect(files.length, files.join(' ')).toBeLessThan(6)
})

test.each(['keys list', 'config', 'cluster --help', 'list'])('%s loads no gRPC', async (line) => {
  const files = await filesOf(...line.split(' '))
  expect(files).toContain('command.js')
  expect(files).not.toContain('registry-client.js')
  expect(files.length, files.join(' ')).toBeLessThan(30)
})

test('only the command that makes certificates loads the library for them', async () => {
  expect(await filesOf('cluster', '--help')).not.toContain('certificate-folder.js')
  expect(await filesOf('cluster', 'certificates', join(home, 'tls'))).toContain('certificate-folder.js')
})

test('a search in a cluster loads nothing that only a node needs', async () => {
  const files = await filesOf('search', 'x', '--endpoint', '127.0.0.1:1', '--timeout', '0.1')
  expect(files).toContain('registry-client.js')
  expect(files).not.toContain('node.js')
  expect(files.length, files.join(' ')).toBeLessThan(20)
})
