// How fast small files move to one node, and with how much memory. The mock of Nexus shares the machine.
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { pathOf, pomOf } from '../../.build/test/integration/pom-fixture.js'
import { ADMIN_LOGIN, ManagerMock } from '../../.build/test/moving/manager-mock.js'
import { startRegistry } from '../python/registry.mjs'
import { check } from '../upstream/checks.mjs'
import { problemsOf, startImport } from './running-import.mjs'

const FILES = Number(process.env.FILES ?? 100_000)
const FILE_BYTES = 2_048
const VERSIONS = 10

/** Half are plain files. The others are a POM and a second file for each version of an artifact, and their checksums come on top. */
function fill(old) {
  const [tools, releases] = [
    old.add({ name: 'tools', format: 'file' }),
    old.add({ name: 'releases', format: 'maven' }),
  ]
  for (let at = 0; at < FILES / 2; at++) tools.put(`builds/${at % 500}/${at}.bin`, randomBytes(FILE_BYTES))
  for (let at = 0; at < FILES / 4; at++) {
    const id = `com.acme:library${Math.floor(at / VERSIONS)}:1.${at % VERSIONS}`
    releases.addMaven(pathOf(id, '.pom'), pomOf(id))
    releases.addMaven(pathOf(id, '.jar'), randomBytes(FILE_BYTES))
  }
}

function peakMib(pid) {
  return Math.round(
    Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) / 1024,
  )
}

export async function moveManyFiles() {
  const old = await new ManagerMock('nexus').start()
  old.pageEntries = 100
  fill(old)
  const registry = await startRegistry(1, {})
  try {
    await check(`${FILES} files move, and have the same hashes`, async () => {
      const beganMs = performance.now()
      const { child, result } = startImport(registry, 'nexus', old.url, ADMIN_LOGIN)
      let importMib = 0
      const watch = setInterval(() => {
        importMib = Math.max(importMib, peakMib(child.pid))
      }, 1_000)
      child.once('exit', () => clearInterval(watch))
      const outcome = await result
      const seconds = Math.round((performance.now() - beganMs) / 1_000)
      const nodeMib = peakMib(registry.cluster.nodes[0].child.pid)
      console.log(
        `      ${seconds} s, ${Math.round(FILES / seconds)} files a second; the command had at most ${importMib} MiB, the node ${nodeMib} MiB`,
      )
      return [...problemsOf(outcome), ...(outcome.same === FILES ? [] : [`${outcome.same} were compared`])]
    })
  } finally {
    old[Symbol.dispose]()
    await registry.cluster.close()
  }
}
