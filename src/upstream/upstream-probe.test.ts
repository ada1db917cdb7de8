import { expect, test } from 'vitest'
import { type Reply, ScriptedUpstream, UPSTREAM } from '../../test/sim/scripted-upstream.js'
import { probeUpstream } from './upstream-probe.js'

test.each<['npm' | 'cargo', Reply, string, string]>([
  ['npm', { body: '{}' }, 'works', ''],
  ['npm', { status: 404 }, 'unknown', 'the path may be wrong'],
  ['npm', { body: '<!doctype html>' }, 'fails', 'a web page'],
  ['npm', { status: 401 }, 'fails', '--token-file'],
  ['npm', 'reset', 'fails', 'ECONNRESET'],
  ['npm', 'silence', 'fails', 'did not answer'],
  ['cargo', { body: '{"dl":"https://dl.example.org"}' }, 'works', ''],
  ['cargo', { status: 404 }, 'fails', 'sparse index'],
  ['cargo', { status: 403 }, 'fails', '--token-file'],
])('%s and %o: %s', async (protocol, reply, outcome, message) => {
  const script = new ScriptedUpstream().reply(reply)
  const result = await script.run(probeUpstream(script, { ...UPSTREAM, protocol }))
  expect(result).toEqual({ outcome, message: expect.stringContaining(message) })
  expect(script.clock.monotonicMs()).toBeLessThanOrEqual(5_000)
})
