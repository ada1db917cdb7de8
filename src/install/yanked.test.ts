import { expect, test } from 'vitest'
import { MarketplaceError } from '../model/error.js'
import { parsePackageId } from '../model/package-id.js'
import { explainYanked } from './yanked.js'

test.each([
  [{ algorithm: 'sha256', digest: 'ab' }, true],
  [undefined, false],
])('a yanked version with the content %j can be had through a lock: %s', async (contentHash, isSo) => {
  const id = parsePackageId('acme/web@1.0.0')
  const client = { listVersions: async () => ({ versions: [{ id, yanked: true, contentHash }] }) }
  const error = new MarketplaceError({ reason: 'ALL_YANKED', message: 'all are yanked', help: '' })
  const { help } = (await explainYanked(
    client as never,
    [{ ref: id, requirement: '*' }],
    error,
    {},
  )) as MarketplaceError
  expect(help.includes('ggen-market.lock')).toBe(isSo)
})
