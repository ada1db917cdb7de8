import { expect, it } from 'vitest'
import { change, ownerChange, quota, raise, register, sha256 } from '../../test/state/history.js'
import { Replica } from '../../test/state/replica.js'
import type { Command } from '../model/command.js'
import type { Namespace, PackageId, PackageName } from '../model/package-id.js'
import type { Version } from '../model/version.js'

/** Returns an id that nobody has checked. */
function unchecked(namespace: string, name: string, version: string): PackageId {
  return { namespace: namespace as Namespace, name: name as PackageName, version: version as Version }
}

function registered(namespace: string, name: string, version: string): Command {
  return register('acme/web@1.0.0', { metadata: { id: unchecked(namespace, name, version) } })
}

const yank = change('yank', 'acme/web@1.0.0', { request: 1 })
const addOwner = ownerChange('addOwner', 'acme/web', 'bert', { request: 2 })
const NAMESPACE_HELP = 'use 1 to 64 lower-case letters, digits and hyphens, starting with a letter or digit'
const NAME_HELP = 'use 1 to 128 letters, digits and . _ + -, starting with a letter or digit'
const VERSION_HELP = 'write MAJOR.MINOR.PATCH, for example 1.2.0 or 2.0.0-rc.1'

/**
 * Refusals are part of the replicated state and its hash. If a text changed, members with different builds would have
 * different states. So these lines are never edited; a new refusal gets a new line.
 */
const REFUSALS: readonly (readonly [Command, field: string, message: string, help: string])[] = [
  [registered('Acme', 'web', '1.0.0'), 'id.namespace', 'namespace "Acme" is not valid', NAMESPACE_HELP],
  [registered('acme', '.web\n', '1.0.0'), 'id.name', 'package name ".web\\n" is not valid', NAME_HELP],
  [
    registered('acme', `é${'x'.repeat(300)}`, '1.0.0'),
    'id.name',
    `package name "é${'x'.repeat(199)}…" (301 characters) is not valid`,
    NAME_HELP,
  ],
  [
    registered('acme', 'web', '1.0'),
    'id.version',
    'version "1.0" is not a semver 2.0.0 version',
    VERSION_HELP,
  ],
  [
    { ...yank, id: unchecked('acme', 'web', '01.0.0') },
    'id.version',
    'version "01.0.0" is not a semver 2.0.0 version',
    VERSION_HELP,
  ],
  [
    { ...addOwner, scope: { namespace: 'a_b' as Namespace } },
    'ref.namespace',
    'namespace "a_b" is not valid',
    NAMESPACE_HELP,
  ],
  [
    { ...addOwner, scope: { name: '' as PackageName } },
    'ref.name',
    'package name "" is not valid',
    NAME_HELP,
  ],
  [
    { ...quota('acme', {}, 3), namespace: '-' as Namespace },
    'namespace',
    'namespace "-" is not valid',
    NAMESPACE_HELP,
  ],
]

it.each(REFUSALS)('the stored refusal never changes (%#)', async (command, field, message, help) => {
  const replica = await Replica.open()
  await replica.apply(raise(3))
  const reason = field === 'id.version' ? 'INVALID_VERSION' : 'INVALID_NAME'
  expect(await replica.apply(command)).toEqual({
    type: 'refused',
    reason,
    field,
    message,
    help,
    details: {},
  })
})

it('the stored refusals of a taken name and of an existing version never change', async () => {
  const [storedForm, offeredForm] = [sha256('stored form'), sha256('offered form')]
  const [stored, offered] = [sha256('stored'), sha256('offered')]
  const replica = await Replica.open()
  await replica.apply(register('acme/web_kit@1.0.0', { content: 'stored', signedFormSha256: storedForm }))
  expect(await replica.apply(register('acme/Web-Kit@1.0.0', { request: 1 }))).toEqual({
    type: 'refused',
    reason: 'NAME_TAKEN',
    field: 'metadata.id.name',
    message: 'acme/Web-Kit reads like acme/web_kit, which exists',
    help: 'publish as acme/web_kit, or choose a name that differs in more than case, - and _',
    details: { existing: 'acme/web_kit' },
  })
  const other = { request: 2, content: 'offered', signedFormSha256: offeredForm }
  expect(await replica.apply(register('acme/web_kit@1.0.0', other))).toEqual({
    type: 'refused',
    reason: 'VERSION_EXISTS',
    field: 'metadata.id.version',
    message: `version acme/web_kit@1.0.0 already exists with sha256 ${stored}; offered: sha256 ${offered}, signed form ${offeredForm} (stored ${storedForm})`,
    help: 'versions never change: publish a higher one',
    details: {
      storedSha256: stored,
      offeredSha256: offered,
      storedSignedFormSha256: storedForm,
      offeredSignedFormSha256: offeredForm,
    },
  })
})
