import { expect, test } from 'vitest'
import { MarketplaceError } from '../../../model/error.js'
import { answerTo } from './oci-refusal.js'

test.each([
  ['NO_LEADER', 'PUT', 503, 'UNAVAILABLE'],
  ['OUTCOME_UNKNOWN', 'PUT', 503, 'UNAVAILABLE'],
  ['DEADLINE', 'GET', 503, 'UNAVAILABLE'],
  ['OVERLOADED', 'PUT', 429, 'TOOMANYREQUESTS'],
  ['QUOTA_EXCEEDED', 'PUT', 403, 'DENIED'],
  ['MEMBERS_OUTDATED', 'PUT', 403, 'DENIED'],
  ['PURGED', 'PUT', 403, 'DENIED'],
  ['PURGED', 'GET', 404, 'MANIFEST_UNKNOWN'],
  ['BLOB_CORRUPT', 'GET', 500, 'UNKNOWN'],
] as const)('%s for a %s of a manifest is %i %s', (reason, method, status, code) => {
  const error = new MarketplaceError({ reason, message: '', help: '' })
  expect(answerTo(error, method, '/v2/:name/manifests/:reference')).toEqual([status, code])
})
