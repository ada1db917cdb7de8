import { afterEach, beforeEach, expect, test } from 'vitest'
import { type DistributionOptions, wheelOf } from '../../../test/integration/wheel-fixture.js'
import {
  anna,
  archiveOf,
  inChunks,
  metadataOf,
  sha256,
  signedPublish,
  signedVersion,
} from '../../../test/registry/signed-package.js'
import { openTestRegistry, type TestRegistry } from '../../../test/registry/test-registry.js'
import { access, changes } from '../../../test/state/access.js'
import type { PolicyChange } from '../../access/policy-change.js'
import { toNameRule } from '../../access/publish-rules.js'
import { toNamePattern, toUpstreamName } from '../../access/upstream/upstream.js'
import { fileInMemory } from '../../archive/stored-file.js'
import { inspectDistribution } from '../../formats/pypi/archive/distribution.js'
import type { PackageMetadata } from '../../model/metadata.js'
import { parsePackageRef, toNamespace } from '../../model/package-id.js'
import { toNamespaceOrPrefix } from '../../model/prefix-scope.js'
import { fileForm } from '../../trust/signed-form.js'
import { publish } from '../publish/publish.js'
import { register } from '../publish/register.js'
import { registerMany } from '../publish/register-many.js'
import { checkVersion } from './evaluate-policies.js'

const DAY_MS = 86_400_000
const acme = toNamespace('acme')
let registry: TestRegistry
beforeEach(async () => {
  registry = await openTestRegistry()
  await change(changes.claim('ada'))
})
afterEach(() => registry[Symbol.asyncDispose]())

async function change(what: Parameters<typeof access>[0]) {
  const { clusterId } = registry.state
  const { result } = await registry.state.propose(access(what, 'ada', { signedAtMs: Date.now(), clusterId }))
  expect(result).toMatchObject({ changed: true })
}

const setRules = (rules: Omit<PolicyChange, 'action'>) => change({ action: 'setPolicy', ...rules })

function registered(id: string, parts: Partial<PackageMetadata> = {}, context = registry.context) {
  return register(context, signedVersion(metadataOf(id, parts)))
}

function dependingOn(name: string, requirement: string, kind: 'normal' | 'dev' = 'normal') {
  return { dependencies: [{ ...parsePackageRef(name), requirement, kind }] }
}

/** The registry after some days in which nobody wrote. */
function later(days: number) {
  const { clock } = registry.context
  return {
    ...registry.context,
    clock: {
      wallMs: () => clock.wallMs() + days * DAY_MS,
      monotonicMs: () => clock.monotonicMs(),
      after: clock.after.bind(clock),
    },
  }
}

test.each([
  [{ licenses: ['Apache-2.0', 'MIT'] }, {}, 'it has no license, and Apache-2.0, MIT can be used'],
  [{ licenses: ['MIT'] }, { license: 'GPL-3.0' }, 'its license is "GPL-3.0", and MIT can be used'],
  [{ licenses: ['MIT'] }, { license: 'MIT AND GPL-3.0' }, 'its license is "MIT AND GPL-3.0"'],
  [{ names: [toNameRule('web-*', '')] }, {}, 'its name "kit" does not fit web-*'],
  [{ required: ['readme', 'keywords'] }, { keywords: ['a'] }, 'it has no readme'],
] as const)('with the rule %j, a version with %j is refused unread', async (rules, parts, message) => {
  await setRules({ namespace: acme, ...rules })
  const metadata = metadataOf('acme/kit@1.0.0', parts)
  const archive = await archiveOf(metadata)
  let asked = false
  async function* source() {
    asked = true
    yield archive
  }
  await expect(publish(registry.context, signedPublish(metadata, archive), source())).rejects.toMatchObject({
    reason: 'PUBLISH_REFUSED',
    message: expect.stringContaining(`the rules for @acme do not allow acme/kit@1.0.0: ${message}`),
    help: expect.stringMatching(/an owner of @acme or an admin \(ada\).*policy set @acme --[a-z]+ off$/),
  })
  expect(asked).toBe(false)
  await registered('other/kit@1.0.0', parts)
})

test('a version that the rules allow is published in every way', async () => {
  await setRules({ namespace: acme, licenses: ['MIT'], names: [toNameRule('web_*', '')] })
  const metadata = metadataOf('acme/Web-one@1.0.0', { license: 'GPL-3.0 OR MIT' })
  const archive = await archiveOf(metadata)
  await publish(registry.context, signedPublish(metadata, archive), inChunks(archive))
  await registered('acme/web-two@1.0.0', { license: 'MIT' })
  async function* versions() {
    yield signedVersion(metadataOf('acme/web-three@1.0.0', { license: 'MIT' }))
    yield signedVersion(metadataOf('acme/web-three@1.0.1', { license: 'ISC' }))
  }
  const outcomes: unknown[] = []
  for await (const outcome of registerMany(registry.context, versions())) outcomes.push(outcome)
  expect(outcomes).toContainEqual({ position: 0, registered: expect.objectContaining({ created: true }) })
  expect(outcomes).toContainEqual({
    position: 1,
    error: expect.objectContaining({ reason: 'PUBLISH_REFUSED' }),
  })
})

test('rules for the whole registry apply beside those of a namespace', async () => {
  await setRules({ namespace: '*', required: ['license'] })
  await setRules({ namespace: acme, required: ['homepage'] })
  await expect(registered('acme/kit@1.0.0')).rejects.toMatchObject({
    message: expect.stringContaining('it has no license; it has no homepage'),
    help: expect.stringContaining(
      "ask an admin (ada) to change or turn off the rule: ggen-market policy set '*' --require off",
    ),
  })
  await expect(registered('kit@1.0.0')).rejects.toMatchObject({ field: 'metadata.license' })
  await registered('kit@1.0.0', { license: 'MIT' })
})

test('what exists stays as it is: the same version again, and the name of a package', async () => {
  await registered('acme/kit@1.0.0')
  await setRules({ namespace: acme, names: [toNameRule('web', '')], required: ['license'] })
  expect(await registered('acme/kit@1.0.0')).toMatchObject({ created: false })
  await registered('acme/kit@1.0.1', { license: 'MIT' })
  await expect(registered('acme/kit2@1.0.1', { license: 'MIT' })).rejects.toMatchObject({
    field: 'metadata.id.name',
  })
})

test('a version whose rules change before it is applied is evaluated again', async () => {
  await setRules({ namespace: acme, required: ['license'] })
  const { state } = registry
  const propose = state.propose.bind(state)
  let next: (() => Promise<void>) | undefined
  state.propose = async (command) => {
    const first = command.type === 'register' ? next : undefined
    if (first !== undefined) next = undefined
    await first?.()
    return propose(command)
  }
  next = () => setRules({ namespace: acme, required: ['license', 'homepage'] })
  await expect(registered('acme/kit@1.0.0', { license: 'MIT' })).rejects.toMatchObject({
    reason: 'PUBLISH_REFUSED',
    field: 'metadata.homepage',
  })
  next = () => setRules({ namespace: '*', licenses: ['MIT'] })
  const both = { license: 'MIT', homepage: 'https://example.org' }
  expect(await registered('acme/kit@1.0.0', both)).toMatchObject({ created: true })
  await using view = await state.view()
  const writes = await view.access.listWrites(undefined, 10)
  expect(writes.filter(({ action }) => action === 'publish')).toMatchObject([{ outcome: 'ok' }])
})

test('a dependency needs a version of the minimum age that fits', async () => {
  await registered('acme/kit@1.0.0')
  await setRules({ namespace: '*', minDependencyAgeDays: 3 })
  await expect(registered('acme/web@1.0.0', dependingOn('acme/kit', '^1.0.0'))).rejects.toMatchObject({
    reason: 'PUBLISH_REFUSED',
    field: 'metadata.dependencies',
    message: expect.stringContaining('no version of "@acme/kit" that fits ^1.0.0 is 3 days old'),
  })
  await expect(registered('acme/web@1.0.0', dependingOn('zlib', '^1.0.0'))).rejects.toMatchObject({
    message: expect.stringContaining('"zlib" is not in this registry'),
  })
  await registered('acme/web@1.0.0', dependingOn('zlib', '^1.0.0', 'dev'))
  await registered('acme/web@1.0.1', dependingOn('acme/kit', '^1.0.0'), later(4))
  await expect(
    registered('acme/web@1.0.2', dependingOn('acme/kit', '^1.0.1'), later(4)),
  ).rejects.toMatchObject({ reason: 'PUBLISH_REFUSED' })
})

test('the archive tells which packages npm installs under another name', async () => {
  await registered('acme/kit@1.0.0')
  await setRules({ namespace: acme, minDependencyAgeDays: 3 })
  const send = async (version: string, text: string, context = registry.context) => {
    const manifest = { name: '@acme/web', version, dependencies: { react: text } }
    const dependency = { ...parsePackageRef('react'), requirement: 'unresolvable', kind: 'normal' as const }
    // Whoever signs can claim anything about the text in the manifest.
    const metadata = metadataOf(`acme/web@${version}`, {
      dependencies: [{ ...dependency, originalRequirement: 'npm:acme/old' }],
    })
    const archive = await archiveOf(metadata, { 'package.json': JSON.stringify(manifest) })
    return publish(context, signedPublish(metadata, archive), inChunks(archive))
  }
  await expect(send('1.0.0', 'npm:@acme/kit@^1.0.0')).rejects.toMatchObject({ reason: 'PUBLISH_REFUSED' })
})

test('an upstream registry says how old its packages are', async () => {
  await setRules({ namespace: acme, minDependencyAgeDays: 3 })
  await change({
    action: 'setUpstream',
    upstream: toUpstreamName('main'),
    protocol: 'npm',
    mayBePrivate: false,
    url: 'https://npm.example.org',
    packages: [toNamePattern('*')],
  })
  await change({ action: 'reserveNames', packages: toNamePattern('@acme/*') })
  const nowMs = Date.now()
  const upstreamDocuments = {
    find: async () => ({
      kind: 'document',
      document: new Uint8Array(),
      versions: [
        { version: '1.0.0', publishedAtMs: nowMs - 4 * DAY_MS },
        { version: '2.0.0', publishedAtMs: nowMs },
        { version: '3.0.0' },
      ],
    }),
  }
  const context = { ...registry.context, upstreamDocuments } as never
  await registered('acme/web@1.0.0', dependingOn('react', '>=1.0.0'), context)
  for (const requirement of ['^2.0.0', '^3.0.0'])
    await expect(
      registered('acme/web@1.0.1', dependingOn('react', requirement), context),
    ).rejects.toMatchObject({ message: expect.stringContaining('is 3 days old') })
})

test('no upstream is asked for the age of a reserved name, also by a node that is behind, or of what is no name', async () => {
  await setRules({ namespace: acme, minDependencyAgeDays: 3 })
  await change({
    action: 'setUpstream',
    upstream: toUpstreamName('main'),
    protocol: 'npm',
    mayBePrivate: false,
    url: 'https://npm.example.org',
    packages: [toNamePattern('*')],
  })
  const { state } = registry
  const view = state.view.bind(state)
  const before = [await view()]
  await change({ action: 'reserveNames', packages: toNamePattern('@acme/*') })
  state.view = async (options) => (options?.consistency === 'stale' && before.pop()) || view(options)
  const asked: string[] = []
  const find = async (_: unknown, name: string) => {
    asked.push(name)
    return { kind: 'absent' }
  }
  const context = { ...registry.context, upstreamDocuments: { find } } as never
  const alias = { ...parsePackageRef('other'), requirement: 'unresolvable', kind: 'normal' as const }
  for (const parts of [
    dependingOn('acme/plans', '^1.0.0'),
    { dependencies: [{ ...alias, originalRequirement: 'npm:..' }] },
  ])
    await expect(registered('acme/web@1.0.0', parts, context)).rejects.toThrow('is not in this registry')
  expect(asked).toEqual([])
})

test('a check evaluates a version that exists, and publishes nothing', async () => {
  await registered('acme/kit@1.0.0')
  await setRules({ namespace: acme, required: ['license'] })
  const { context, state } = registry
  const { length } = state.proposed
  await expect(checkVersion(context, metadataOf('acme/kit@1.0.0'), {})).rejects.toMatchObject({
    reason: 'PUBLISH_REFUSED',
  })
  const licensed = metadataOf('acme/new@1.0.0', { license: 'MIT' })
  expect(await checkVersion(context, licensed, {})).toEqual({ index: state.applied.appliedIndex })
  expect(state.proposed).toHaveLength(length)
})

async function added(options: DistributionOptions, context = registry.context) {
  const { name, bytes: content } = wheelOf(options)
  const { metadata } = await inspectDistribution(name, fileInMemory(content))
  const version = signedVersion(metadata)
  const head = { name, sha256: sha256(content), sizeBytes: content.length }
  const signatures = [anna.sign(fileForm(metadata.id, head))]
  return register(context, { ...version, file: { ...head, content, signatures } })
}

test('the rules of all its prefixes see each file of a Python package', async () => {
  await setRules({ namespace: undefined, required: ['readme'] })
  await setRules({ namespace: toNamespaceOrPrefix('pypi:*'), names: [toNameRule('acme-*', '')] })
  await setRules({
    namespace: toNamespaceOrPrefix('pypi:acme-*'),
    licenses: ['MIT'],
    minDependencyAgeDays: 3,
  })
  const kit = { name: 'acme-kit', version: '1!1.0.post1', license: 'MIT' }
  await added(kit)
  await expect(added({ ...kit, name: 'other' })).rejects.toThrow('does not fit acme-*')
  await expect(added({ ...kit, tag: 'py2-none-any', license: 'GPL-3.0' })).rejects.toThrow('its license is')
  const app = (rest: string) => ({ ...kit, name: 'acme-app', requires: [`Acme.Kit${rest}`] })
  await expect(added(app(''))).rejects.toThrow('is 3 days old')
  await expect(added(app('<1!1'), later(4))).rejects.toThrow('that fits <1!1')
  await expect(added(app(' @ https://example.com/a.whl'), later(4))).rejects.toThrow('from an address')
  await added(app('[fast]>=1!1; python_version > "3"'), later(4))
})
