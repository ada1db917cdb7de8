import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { register } from '../../test/state/history.js'
import { DecodeError } from './codec.js'
import type { RequestId } from './command.js'
import {
  clusterVersionOf,
  decodeCommand,
  encodeCommand,
  isAccessChange,
  isCheckpoint,
} from './command-codec.js'

describe('command', () => {
  it('a released command keeps the cluster version that it came with, whatever comes later', () => {
    const requestId = '0f'.repeat(16) as RequestId
    const since = (command: Parameters<typeof encodeCommand>[0]) => clusterVersionOf(encodeCommand(command))
    expect(since({ type: 'tick', requestId })).toBe(1)
    expect(since({ type: 'raiseVersion', requestId, version: 2 })).toBe(2)
    expect(since({ type: 'setQuota', requestId, quota: {} })).toBe(2)
  })

  it('is known for what it is, also if it comes with its protocol', () => {
    const requestId = '0f'.repeat(16) as RequestId
    const statement = { text: '{}', publicKey: new Uint8Array(32), signature: new Uint8Array(64) }
    for (const door of [undefined, 'npm'] as const)
      for (const password of [undefined, new Uint8Array(3)]) {
        const change = encodeCommand({ type: 'access', requestId, statement, password, door })
        expect([door, isAccessChange(change)]).toEqual([door, true])
        const other = encodeCommand({ type: 'packageChange', requestId, statement, door })
        expect([door, isAccessChange(other)]).toEqual([door, false])
      }
    expect(isCheckpoint(encodeCommand({ type: 'checkpoint', requestId }))).toBe(true)
    expect(clusterVersionOf(encodeCommand({ type: 'setQuota', requestId, quota: {}, door: 'http' }))).toBe(3)
  })

  it('any bytes are a command with exactly one encoding, or a DecodeError', () => {
    const tick = encodeCommand({ type: 'tick', requestId: '0f'.repeat(16) as RequestId })
    const bytes = fc.oneof(
      fc.uint8Array({ maxLength: 80 }),
      fc.uint8Array({ maxLength: 120 }).map((tail) => Uint8Array.from([1, ...tail])),
      fc.constant(tick),
    )
    const property = fc.property(bytes, (encoded) => {
      try {
        expect(encodeCommand(decodeCommand(encoded))).toEqual(encoded)
      } catch (error) {
        expect(error).toBeInstanceOf(DecodeError)
      }
    })
    fc.assert(property, { seed: 20_260_904, numRuns: 3_000 })
  })

  it('a tagged field needs its cluster version, with every form and protocol', () => {
    for (const door of [undefined, 'npm'] as const)
      for (const form of [{}, { facts: Uint8Array.of(1) }, { rulesIndex: 7 }]) {
        const command = { ...register('acme/web@1.0.0'), ...form, door, npmManifest: '' }
        const bytes = encodeCommand(command)
        expect(decodeCommand(bytes)).toEqual(command)
        expect(clusterVersionOf(bytes)).toBe(4)
        expect(clusterVersionOf(encodeCommand({ ...command, npmManifest: undefined }))).toBeLessThan(4)
      }
  })

  it.each([
    ['tag 99 of a register command is unknown to this build', 4, [1, 99, 1, 0]],
    ['tag 1 follows tag 1', 4, [2, 1, 1, 0, 1, 1, 0]],
    ['1 bytes too many at 1', 4, [1, 1, 2, 0, 0]],
    ['the tail has no field', 0, [0]],
    ['a tail of cluster version 4 says 3', 3, [1, 1, 1, 0]],
  ])('a tail is refused: %s', (message, version, tail) => {
    const plain = encodeCommand(register('acme/web@1.0.0'))
    const bytes = Uint8Array.of(1, 34, ...plain.subarray(2, 18), 1, version, ...plain.subarray(18), ...tail)
    expect(() => decodeCommand(bytes)).toThrow(new DecodeError(message))
  })
})
