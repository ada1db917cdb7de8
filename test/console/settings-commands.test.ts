import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Form, PackageCalls, Typed } from '../../console/forms/form.js'
import { FORMS, type FormName } from '../../console/forms/forms.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { bytesToHex } from '../../src/model/codec.js'
import { parsePackageRef } from '../../src/model/package-id.js'
import { runCommand } from '../integration/command-line.js'
import { newSigner, packageFixture } from '../integration/package-fixture.js'
import { changesOf } from './form-changes.js'
import { type CommandRegistry, startCommandRegistry } from './same-command.js'

let registry: CommandRegistry
beforeAll(async () => {
  registry = await startCommandRegistry()
})
afterAll(() => registry?.[Symbol.asyncDispose]())

it('the command of each form about rules, webhooks and trusted publishers signs what the form signs', async () => {
  const { expectSameAsCommand: same, run } = registry
  const rules = {
    licenses: 'MIT, Apache-2.0',
    names: 'web-*',
    require: 'readme\nlicense',
    minDependencyAge: '3',
  }
  await same('setPolicy', { namespace: 'rules', ...rules, signers: '2' })
  await same('setPolicy', { namespace: '*', licenses: '', require: 'license' })
  const rule = {
    rule: 'old',
    olderThan: '30',
    notDownloadedFor: '9',
    keepLast: '5',
    packages: 'a*,b',
    versions: '',
  }
  await same('setRetentionRule', { namespace: '/', ...rule, releases: 'on' })
  await same('removeRetentionRule', { namespace: '/', rule: 'old' })
  await run(['policy', 'set', 'rules', '--purge-prereleases', '9'])
  await same('removeRetentionRule', { namespace: 'rules', rule: '' })

  // Nothing is published in this scope, so nothing is sent.
  const webhook = { webhook: 'ci', scope: 'quiet/', url: 'https://127.0.0.1/hook' }
  await same('setWebhook', { ...webhook, events: 'tags.changed\nversion.yanked' })
  await same('setWebhook', { ...webhook, network: 'private' })
  await same('removeWebhook', webhook)

  const job = {
    name: 'ada',
    scope: 'acme/web',
    repository: 'acme/web',
    id: '74',
    environment: 'release',
    branch: 'main',
    workflow: 'ci.yml',
  }
  for (const [service, issuer, named] of [
    [
      'github',
      'https://token.actions.githubusercontent.com',
      { workflow_ref: 'acme/web/.github/workflows/ci.yml@refs/heads/main' },
    ],
    ['gitlab', 'https://gitlab.com', { ci_config_ref_uri: 'gitlab.com/acme/web//ci.yml@refs/heads/main' }],
  ] as const) {
    await run(['access', 'issuer', 'add', service, '--public-url', 'https://packages.example.org'])
    await same('trustPublisher', { ...job, service, issuer })
    const { index, claims } = (await run(['access', 'list', 'ada'])).accounts[0].identities[0]
    expect(claims).toMatchObject(named)
    await same('distrustPublisher', { ...job, issuer, index: String(index), claims: JSON.stringify(claims) })
    await expect(changesOf('trustPublisher', { ...job, service, issuer, branch: '' })).rejects.toThrow(
      'needs a branch',
    )
  }
})

it('the command of each form about a package has the effect of the form, also for crates', async () => {
  const { run, cluster, work } = registry
  const [signer, other] = [newSigner(), newSigner()]
  await run(['access', 'grant', 'bob', 'owner', '*', '--key', bytesToHex(signer.publicKey)])
  await using client = new MarketplaceBuilder().withCluster(cluster.endpoints).withIdentity(signer).build()
  const packages: PackageCalls = {
    changeImage: (change) => client.images.change(signer, change),
    imageTags: async () => [],
    imageManifests: async () => [],
    checkAdvisory: (id) => client.inventory.affectedPage(id),
    versionsOf: async (ref) => (await client.listVersions(ref)).versions,
    changeVersion: ({ action, id, text }) =>
      action === 'unyank' ? client.unyank(id, signer) : client[action](id, text, signer),
    changePackage: (change) => client.changePackage(change, signer),
    removeOwner: (scope, keyId) => client.removeOwner(scope, keyId, signer),
    pingWebhook: (name) => client.webhooks.ping(name),
  }
  const [byForm, byCommand] = ['acme/form', 'acme/command']
  for (const name of [byForm, byCommand]) {
    for (const version of ['1.0.0', '1.1.0-rc.1', '1.1.0', '2.0.0']) {
      const { metadata, content } = await packageFixture(`${name}@${version}`)
      await client.publish({ metadata, signers: [signer] }, content)
    }
    for (const { publicKey } of [signer, other]) await run(['owner', 'add', name, bytesToHex(publicKey)])
  }
  const stateOf = async (name: string) => {
    const { versions, tags, owners } = await client.getPackage(parsePackageRef(name))
    return {
      tags,
      owners,
      versions: versions.map(({ version }) => [version.yanked, version.yankReason, version.deprecated]),
    }
  }
  const same = async (form: FormName, typed: Typed) => {
    const before = await stateOf(byForm)
    await changesOf(form, { ...typed, name: byForm, scope: byForm }, 0, packages)
    for (const words of (FORMS[form] as Form).commands({ ...typed, name: byCommand, scope: byCommand }))
      await run(words, { json: false })
    const after = await stateOf(byForm)
    expect(after).not.toEqual(before)
    expect(await stateOf(byCommand)).toEqual(after)
    return after.versions.map(([, , deprecated]) => deprecated)
  }
  await same('yank', { version: '1.0.0', reason: "it's broken" })
  await same('unyank', { version: '1.0.0' })
  expect(await same('deprecate', { range: '1.x', message: '-old' })).toEqual([
    '-old',
    '-old',
    '-old',
    undefined,
  ])
  expect(await same('undeprecate', { range: '1.0.0' })).toEqual([undefined, '-old', '-old', undefined])
  await same('undeprecate', { range: '*' })
  await same('setTag', { version: '1.1.0-rc.1', tag: 'next' })
  await same('removeTag', { tag: 'next' })
  await same('removeOwner', { keyId: other.keyId })

  for (const [words, reason] of [
    [[byForm], 'INVALID_ARGUMENT'],
    [[byForm, 'old', '--undo'], 'INVALID_ARGUMENT'],
    [[`${byForm}@`, 'old'], 'INVALID_ARGUMENT'],
    [[`${byForm}@next`, 'old'], 'INVALID_REQUIREMENT'],
    [[`${byForm}@3`, 'old'], 'VERSION_NOT_FOUND'],
  ] as const) {
    const { json } = await runCommand(['deprecate', ...words], { endpoints: cluster.endpoints, work })
    expect(json.error.reason, words.join(' ')).toBe(reason)
  }

  await mkdir(join(work, 'crate'))
  await writeFile(
    join(work, 'crate/Cargo.toml'),
    '[package]\nname = "kit"\nversion = "1.0.0"\nlicense = "MIT"\n[package.metadata.ggen]\nnamespace = "crates"\n',
  )
  await run(['publish', 'crate'])
  expect((await run(['deprecate', 'crates/kit', 'old'])).versions).toEqual(['1.0.0'])
  expect((await run(['tag', 'set', 'crates/kit@1.0.0', 'stable'])).changed).toBe(true)
})
