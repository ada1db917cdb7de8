import { afterAll, expect, test, vi } from 'vitest'
import { SEARCH_FORMATS } from '../../src/model/search-format.js'
import { type NodeProcess, ProcessCluster } from '../chaos/process-cluster.mjs'
import { compileCommand } from './compiled-command.js'
import { FIXTURES } from './format-fixtures.js'
import { describeFormats } from './format-suite.js'

await compileCommand()
let cluster: ProcessCluster | undefined

afterAll(() => cluster?.close())

describeFormats(async () => {
  cluster = await ProcessCluster.make(1, { gateways: true })
  await cluster.start()
  const node = cluster.nodes[0] as NodeProcess
  const url = `http://${node.gateway}`
  await vi.waitFor(async () => expect((await fetch(`${url}/readyz`)).status).toBe(200), 60_000)
  return { url, dataFolder: cluster.dataFolder(node) }
})

test('every format with tools of its own has a fixture', () => {
  expect(['ggen', ...FIXTURES.map(({ id }) => id)].sort()).toEqual([...SEARCH_FORMATS].sort())
})
