import { expect, test } from 'vitest'
import { PeopleReplica, people } from '../../../test/state/people.js'
import { toNamePattern, toUpstreamName, toUpstreamPattern } from '../../access/upstream/upstream.js'

test.each([
  [5, 'NAME_NOT_RESERVED'],
  [6, 'ok'],
])('in cluster version %i, the publish of a name that was only linked gives %s', async (version, result) => {
  const at = await PeopleReplica.open(version)
  await at.all(people.linkPrefix('acme', 'cargo:acme-*'), {
    action: 'setUpstream',
    upstream: toUpstreamName('public'),
    protocol: 'cargo',
    url: 'https://example.org',
    packages: [toNamePattern('*')],
    mayBePrivate: false,
  })
  expect(await at.publish('crates/acme-web', 'ada')).toBe(result)
  expect(await at.publish('crates/other-web', 'ada')).toBe('NAME_NOT_RESERVED')
  await at.change({ action: 'releaseNames', packages: toUpstreamPattern('cargo:acme-*', 'prefix') })
  expect(await at.publish('crates/acme-released', 'ada')).toBe('NAME_NOT_RESERVED')
})
