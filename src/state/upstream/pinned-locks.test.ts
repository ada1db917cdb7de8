import { expect, it, onTestFinished, vi } from 'vitest'
import { access, changes } from '../../../test/state/access.js'
import { raise } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import {
  keepVersion,
  npmVersion,
  pinLock,
  setNpmUpstream,
  upstreamCommand,
} from '../../../test/state/upstream-cache.js'
import { pinAttachments } from '../../access/upstream/lock-pins.js'
import { LIMITS } from '../../model/limit.js'

const LEFT = 'npm left 1.0.0\n'

async function opened(clusterVersion = 5) {
  const replica = await Replica.open()
  await replica.apply(raise(clusterVersion))
  await replica.apply(access(changes.claim('ada'), 'ada'))
  return {
    replica,
    pin: (lock: string, lines: string, by = 'ada') => replica.apply(pinLock(lock, lines, by)),
    unpin: (lock: string, by = 'ada') => replica.apply(access({ action: 'unpinUpstreamLock', lock }, by)),
    upstreams: () => replica.view().upstreams,
  }
}

it('only an admin pins and unpins a lock file, and only from cluster version 5', async () => {
  const [now, old] = [await opened(), await opened(4)]
  for (const change of [
    ({ pin }: typeof now, by?: string) => pin('web', LEFT, by),
    ({ unpin }: typeof now, by?: string) => unpin('web', by),
  ]) {
    expect(await change(now, 'bob')).toMatchObject({ reason: 'NOT_ALLOWED' })
    for (const changed of [true, false]) expect(await change(now)).toMatchObject({ changed })
    expect(await change(old)).toMatchObject({ reason: 'INVALID_ARGUMENT', field: 'action' })
  }
})

it('a version is evicted only after the last lock file with it was unpinned', async () => {
  const { replica, pin, unpin, upstreams } = await opened()
  for (const change of [setNpmUpstream(), { action: 'setUpstreamCacheLimit', sizeBytesMax: 1 } as const])
    await replica.apply(access(change, 'ada'))
  await replica.apply(keepVersion('left'))
  await pin('web', LEFT + LEFT)
  await pin('web', `npm left 2.0.0\n${LEFT}`)
  await pin('api', LEFT)
  expect(upstreams().pinnedLocks).toEqual([
    { lock: 'api', versions: 1 },
    { lock: 'web', versions: 2 },
  ])
  const evicted = []
  for (const lock of ['web', 'api']) {
    await unpin(lock)
    const seenIndex = replica.machine.appliedIndex
    await replica.apply(upstreamCommand({ evicted: { seenIndex, ids: [npmVersion('left')] } }))
    evicted.push(upstreams().version(npmVersion('left'))?.evicted)
  }
  expect(evicted).toEqual([undefined, true])
})

it('a Python version pins all its files, however it is spelled', async () => {
  const { pin, upstreams } = await opened()
  await pin('web', 'pypi demo 1.0\n')
  const files = ['demo-1.0.0.tar.gz', 'demo-1.0-py3-none-any.whl.metadata', 'demo-1.0.1.tar.gz']
  const isPinned = (version: string) =>
    upstreams().isPinnedByLock({ protocol: 'pypi', name: 'demo', version })
  expect(files.map(isPinned)).toEqual([true, true, false])
})

it('versions that were not signed, or cannot be read, pin nothing', async () => {
  const { replica, pin, upstreams } = await opened()
  const swapped = { ...pinLock('web', LEFT, 'ada'), attachment: Buffer.from('npm other 1.0.0\n') }
  expect(await replica.apply(swapped)).toMatchObject({ reason: 'INVALID_ARGUMENT', field: 'attachment' })
  for (const line of ['oci web 1', 'npm ../x 1.0.0', 'npm left', 'npm left 1.0.0 more', '\n'])
    expect(await pin('web', LEFT + line)).toMatchObject({ reason: 'INVALID_ARGUMENT', field: 'attachment' })
  expect(upstreams().pinnedLocks).toEqual([])
})

it('a long list is sent in several changes, each within the limit', async () => {
  const { pin, upstreams } = await opened()
  const versions = Array.from({ length: 1_000 }, (_, at) => npmVersion(`p${at}`.padEnd(200, 'x')))
  const texts = pinAttachments(versions).map((each) => Buffer.from(each).toString())
  expect(texts.join('').length).toBeGreaterThan(LIMITS.lockPinBatchBytesMax)
  expect(await pin('web', texts.join(''))).toMatchObject({ reason: 'LIMIT_EXCEEDED' })
  for (const text of texts) await pin('web', text)
  expect(upstreams().pinnedLocks).toEqual([{ lock: 'web', versions: 1_000 }])
})

it('lock files and their versions have limits', async () => {
  const { pin } = await opened()
  onTestFinished(() => void vi.restoreAllMocks())
  vi.spyOn(LIMITS, 'pinnedLocksMax', 'get').mockReturnValue(1 as never)
  vi.spyOn(LIMITS, 'lockPinVersionsMax', 'get').mockReturnValue(2 as never)
  for (const lines of [LEFT, 'npm b 1.0.0']) expect(await pin('web', lines)).toMatchObject({ changed: true })
  expect(await pin('web', 'npm c 1.0.0')).toMatchObject({ reason: 'LIMIT_EXCEEDED' })
  expect(await pin('api', LEFT)).toMatchObject({ reason: 'LIMIT_EXCEEDED' })
})
