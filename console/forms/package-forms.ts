import { parseAccessScope } from '../../src/access/access-scope.js'
import { versionsToDeprecate } from '../../src/client/deprecation-range.js'
import type { KeyId } from '../../src/model/metadata.js'
import type { OwnerScope } from '../../src/model/owner-scope.js'
import { parsePackageId, parsePackageRef } from '../../src/model/package-id.js'
import { toTagName } from '../../src/model/tag-name.js'
import { command, type Form, option, type Typed } from './form.js'

/** A long deprecation says how far it is after this many versions. */
const PROGRESS_VERSIONS = 50

const idText = ({ name, version }: Typed) => `${name}@${version || 'VERSION'}`
const idOf = ({ name, version = '' }: Typed) => parsePackageId(`${name}@${version}`)

/** Without a message, it undoes the deprecation. */
const deprecate: Form['send'] = async ({ name = '', range, message = '' }, { packages, progress }) => {
  const ref = parsePackageRef(name)
  const ids = versionsToDeprecate(ref, await packages.versionsOf(ref), range || '*', message)
  for (const [at, id] of ids.entries()) {
    if (at > 0 && at % PROGRESS_VERSIONS === 0)
      progress(`${at} of ${ids.length} versions are changed. Keep this page open.`)
    await packages.changeVersion({ action: 'deprecate', id, text: message })
  }
}
const rangeText = ({ name = '', range }: Typed) => (range ? `${name}@${range}` : name)

/** Versions, tags and owners by key. `name` is the package. */
export const PACKAGE_FORMS = {
  yank: {
    commands: (typed) => [['yank', idText(typed), ...option('reason', typed.reason)]],
    async send(typed, { packages }) {
      await packages.changeVersion({ action: 'yank', id: idOf(typed), text: typed.reason })
    },
  },
  unyank: {
    commands: (typed) => [['unyank', idText(typed)]],
    async send(typed, { packages }) {
      await packages.changeVersion({ action: 'unyank', id: idOf(typed) })
    },
  },
  deprecate: {
    commands: (typed) => [command('deprecate', [rangeText(typed), typed.message || 'MESSAGE'])],
    send: deprecate,
  },
  undeprecate: {
    commands: (typed) => [['deprecate', rangeText(typed), '--undo']],
    send: deprecate,
  },
  setTag: {
    commands: (typed) => [['tag', 'set', idText(typed), typed.tag || 'TAG']],
    async send(typed, { packages }) {
      await packages.changePackage({ action: 'setTag', id: idOf(typed), tag: toTagName(typed.tag ?? '') })
    },
  },
  removeTag: {
    commands: ({ name = '', tag = '' }) => [['tag', 'remove', name, tag]],
    async send({ name = '', tag = '' }, { packages }) {
      await packages.changePackage({ action: 'removeTag', ref: parsePackageRef(name), tag: toTagName(tag) })
    },
  },
  removeOwner: {
    commands: ({ scope = '', keyId = '' }) => [['owner', 'remove', scope, keyId]],
    async send({ scope = '', keyId }, { packages }) {
      await packages.removeOwner(parseAccessScope(scope) as OwnerScope, keyId as KeyId)
    },
  },
} satisfies Record<string, Form>
