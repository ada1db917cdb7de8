import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, test } from 'vitest'
import { stopProcess } from './stop-process.js'

const HOUR_MS = 3_600_000

async function startServer(onSigterm: string) {
  const script = `process.on('SIGTERM', () => { ${onSigterm} }); process.stdin.resume(); console.log('ready')`
  const child = spawn(process.execPath, ['-e', script])
  await once(child.stdout, 'data')
  return child
}

test('a server may shut down by itself, and can be stopped twice', async () => {
  const child = await startServer('process.exit(3)')
  await stopProcess(child, HOUR_MS)
  await stopProcess(child, HOUR_MS)
  expect(child.exitCode).toBe(3)
})

test('a server that does not exit is killed', async () => {
  const child = await startServer('')
  await stopProcess(child, 0)
  expect(child.signalCode).toBe('SIGKILL')
})
