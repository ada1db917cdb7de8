import { expect, test } from 'vitest'
import { NOON_MS, sha256 } from '../../../test/state/history.js'
import { NO_CLEANUP } from '../../access/image-rules.js'
import type { ImageManifest } from '../../model/image.js'
import { LIMITS } from '../../model/limit.js'
import { CleanupCheck } from './cleanup-rule.js'

test.each([
  [LIMITS.pulledManifestsMax - 1, undefined],
  [LIMITS.pulledManifestsMax, 'pullsUnknown'],
])('an unpulled index of %i manifests is kept as %s', (length, reason) => {
  const manifests = Array.from({ length }, (_, at) => sha256(`${at}`))
  const index = {
    digest: sha256('index'),
    manifests,
    tagCount: 0,
    parents: 0,
    touchedAtMs: 0,
  } as unknown as ImageManifest
  const check = new CleanupCheck(
    { ...NO_CLEANUP, rule: 'old', untagged: true, notPulledDays: 1 },
    { storedManifest: (digest) => (digest === index.digest ? index : undefined), tag: () => undefined },
    {
      nowMs: NOON_MS,
      recordedSinceDay: 0,
      lastPullDay: () => undefined,
      isImmutable: () => false,
      isRefused: () => false,
    },
  )
  expect(check.keepsManifest(index)).toBe(reason)
})
