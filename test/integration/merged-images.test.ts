// A repository with own tags beside those of an upstream, in a private registry.
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { LIMITS } from '../../src/model/limit.js'
import { AdminSite } from './admin-site.js'
import { type Artifact, blobOf, descriptorOf, imageOf, pushOverHttp } from './image-fixture.js'
import { ScriptedOci } from './scripted-oci.js'

let site: AdminSite
let hub: ScriptedOci
let token = ''

beforeAll(async () => {
  site = await AdminSite.start()
  hub = await new ScriptedOci().start()
  token = (await site.command('token create uploads --role publisher')).token
  const hosts = `--archive-host ${hub.url('tokens')},${hub.url('store')}`
  await site.command(`upstream add hub ${hub.url()} --format oci --packages * --private-network ${hosts}`)
})

afterAll(async () => {
  await site?.[Symbol.asyncDispose]()
  hub?.[Symbol.dispose]()
  vi.restoreAllMocks()
})

async function push(name: string, image: Artifact, tag?: string): Promise<Artifact> {
  await pushOverHttp(site.gateway.publicUrl, token, name, image, tag)
  return image
}

/** Returns the digest of what a path serves, or the status of the refusal. */
async function pull(path: string): Promise<string | number> {
  const answer = await site.get(`/v2/${path}`)
  const { digest } = blobOf(await answer.bytes())
  return answer.ok ? digest : answer.status
}

const json = async (path: string) => (await site.get(`/v2/${path}`)).json()
const tagsOf = async (name: string, query = '') => (await json(`${name}/tags/list${query}`)).tags
const merge = (name: string) => site.command(`upstream unhide oci:${name} --merge`)

test('both sides are listed and served, and an own tag wins under each spelling, also over a cached one', async () => {
  const open = hub.offer('library/web', imageOf(['base']), '1', '2')
  expect(await pull('library/web/manifests/2')).toBe(open.digest)
  await expect(push('web', open, '2')).rejects.toThrow('belongs to the upstream')
  await merge('web')
  const own = await push('web', imageOf(['patch']), '2')
  await push('web', own, '1-acme')
  for (const path of [
    'web/manifests/2',
    'library/web/manifests/2',
    'library/web/manifests/1-acme?ns=docker.io',
  ])
    expect(await pull(path)).toBe(own.digest)
  expect(await pull('library/web/manifests/1')).toBe(open.digest)
  for (const { digest } of [open, own]) expect(await pull(`library/web/manifests/${digest}`)).toBe(digest)
  for (const { digest } of [...open.blobs, ...own.blobs])
    expect(await pull(`library/web/blobs/${digest}`)).toBe(digest)
  expect(await tagsOf('library/web')).toEqual(['1', '1-acme', '2'])
  expect(await tagsOf('library/web', '?n=1&last=1')).toEqual(['1-acme'])
  expect(['acme', own.digest, blobOf('patch').digest].map((each) => hub.count(each))).toEqual([0, 0, 0])
  expect((await site.command('upstream show oci:library/web')).tags).toMatchObject([
    { tag: '2', origin: 'hosted' },
    { tag: '1-acme', origin: 'hosted' },
    { tag: '1' },
  ])
  await expect(push('library/web', own, '1')).rejects.toThrow('belongs to the upstream')
  await site.command('upstream reserve oci:library/web')
  expect(await pull('library/web/manifests/1')).toBe(404)
})

test('a push is not told to skip a layer that only the upstream has', async () => {
  hub.offer('team/base', imageOf(['shared']), '1')
  await merge('team/base')
  const { digest } = blobOf('shared')
  const head = async () => (await site.get(`/v2/team/base/blobs/${digest}`, { method: 'HEAD' })).status
  expect([await pull(`team/base/blobs/${digest}`), await head()]).toEqual([digest, 404])
  await push('team/base', imageOf(['shared', 'more']), '2')
  expect(await head()).toBe(200)
})

test('a public image has the referrers of both sides, and an own one only its own', async () => {
  const about = (subject: Artifact, text: string) => imageOf([text], { subject: descriptorOf(subject) })
  const referrers = async ({ digest }: Artifact) =>
    (await json(`team/signed/referrers/${digest}`)).manifests.map((each: Artifact) => each.digest)
  const open = hub.offer('team/signed', imageOf(['public']), '1')
  const theirs = hub.offer('team/signed', about(open, 'theirs'))
  await merge('team/signed')
  const ours = await push('team/signed', about(open, 'ours'))
  const own = await push('team/signed', imageOf(['unsigned']), '2')
  expect(await referrers(open)).toEqual([theirs.digest, ours.digest])
  expect([await referrers(own), hub.count(own.digest)]).toEqual([[], 0])
})

test('a refused own tag does not give way to the public one, and rules for upstreams hold only public tags', async () => {
  hub.offer('ruled/web', imageOf(['theirs']), '1', '2')
  await merge('ruled/web')
  await push('ruled/web', imageOf(['leak']), '2')
  const own = await push('ruled/web', imageOf(['fine']), '3')
  await site.command('takedown oci:ruled/web:2 --reason leak --yes')
  for (const query of ['', '?ns=docker.io'])
    expect(await site.said(`/v2/ruled/web/manifests/2${query}`)).toMatch(/^4.*leak/)
  expect(await tagsOf('ruled/web')).toEqual(['1', '3'])
  await site.command('upstream rule none --packages oci:ruled/web --block')
  expect([await pull('ruled/web/manifests/1'), await pull('ruled/web/manifests/3')]).toEqual([
    403,
    own.digest,
  ])
  expect(await tagsOf('ruled/web')).toEqual(['3'])
})

test('plain unhide frees one reserved name and leaves only the public side, until it is reserved again', async () => {
  const open = hub.offer('corp/open', imageOf(['open']), '1')
  hub.offer('corp/secret', open, '1')
  await site.command('upstream reserve oci:corp/*')
  const own = await push('corp/open', imageOf(['closed']), '1')
  await push('corp/open', own, '2')
  await site.command('upstream unhide corp/open --format oci')
  expect([await pull('corp/open/manifests/1'), await pull('corp/open/manifests/2')]).toEqual([
    open.digest,
    404,
  ])
  expect(await tagsOf('corp/open')).toEqual(['1'])
  await expect(push('corp/open', own, '3')).rejects.toThrow('belongs to the upstream')
  expect([await pull('corp/secret/manifests/1'), hub.count('secret')]).toEqual([404, 0])
  expect((await site.run('upstream list', { json: false })).out).toContain('unhidden oci:corp/open')
  await site.command('upstream reserve oci:corp/open')
  expect([await pull('corp/open/manifests/1'), await tagsOf('corp/open')]).toEqual([own.digest, ['1', '2']])
  expect((await site.run('upstream list')).out).not.toMatch(/"name": ?"oci:corp/)
})

test('a restricted name reaches no upstream, and its own tags stay hidden', async () => {
  hub.offer('payroll/web', imageOf(['outside']), '1')
  await merge('payroll/web')
  await push('payroll/web', imageOf(['inside']), '2')
  await site.command('access restrict @payroll')
  for (const path of ['manifests/1', 'manifests/2?ns=docker.io', 'tags/list?ns=docker.io'])
    expect(await pull(`payroll/web/${path}`)).toBe(404)
  expect(hub.count('payroll')).toBe(0)
})

test('a rule for pulls holds an own image, also for a client that means the upstream', async () => {
  const image = hub.offer('strict/web', imageOf([Uint8Array.of(0, 1, 2)]), '1')
  await merge('strict/web')
  await push('strict/web', image, '1')
  await site.command('policy set @strict --pull-scanned on')
  const reader = await site.command('token create cluster --service --role reader')
  const headers = { authorization: `Bearer ${reader.token}` }
  for (const reference of ['1', '1?ns=docker.io', `${image.digest}?ns=docker.io`])
    expect(await site.said(`/v2/strict/web/manifests/${reference}`, { headers })).toMatch(
      /^403.*cannot be pulled/,
    )
})

test('own tags are listed while the upstream fails', async () => {
  await merge('team/alone')
  await push('team/alone', imageOf(['alone']), '1')
  hub.intercept = (line, response) => line.includes('alone') && Boolean(response.writeHead(400).end())
  expect(await tagsOf('team/alone')).toEqual(['1'])
})

test('the list of unhidden names has a limit', async () => {
  await site.command('upstream unhide oci:a oci:b --merge')
  vi.spyOn(LIMITS, 'listedUnhiddenNamesMax', 'get').mockReturnValue(1 as never)
  expect(await site.client.upstreams.unhidden()).toEqual([{ name: 'oci:a', isMerged: true }])
})
