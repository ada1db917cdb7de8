import { expect, test } from 'vitest'
import { bytesToHex, hexToBytes } from '../model/codec.js'
import { type ClusterId, type HistoryId, toNodeId } from '../model/node-id.js'
import { decodeConfiguration, encodeConfiguration } from './configuration.js'

const clusterId = 'c1'.repeat(16) as ClusterId
const historyId = 'd2'.repeat(16) as HistoryId
const voter = { id: toNodeId('a'), address: 'a:1' }
const learner = { id: toNodeId('b'), address: 'b:1' }
const key = { publicKey: new Uint8Array(32).fill(7), proof: Uint8Array.of(9) }

test.each([
  [
    'without keys keeps the released format',
    voter,
    `01${clusterId}${historyId}01016103613a310001016203623a31`,
  ],
  [
    'with a key has format 2',
    { ...voter, ...key },
    `02${clusterId}${historyId}01016103613a3101${'07'.repeat(32)}01090001016203623a3100`,
  ],
])('a configuration %s', (_, first, golden) => {
  const configuration = { clusterId, historyId, voters: [first], outgoing: [], learners: [learner] }
  expect(bytesToHex(encodeConfiguration(configuration))).toBe(golden)
  expect(decodeConfiguration(hexToBytes(golden))).toEqual(configuration)
})
