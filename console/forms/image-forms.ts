import { parseAccessScope } from '../../src/access/access-scope.js'
import { acceptanceChange } from '../../src/access/policy-change.js'
import { deleteRepository } from '../../src/client/delete-repository.js'
import { MarketplaceError } from '../../src/model/error.js'
import { OCI_PREFIX, toImageDigest, toImageTag, toRepository } from '../../src/model/image-name.js'
import { quoted } from '../../src/model/quoted.js'
import { command, type Form, option, scopeOf, untilOf } from './form.js'

/** Tags and repositories of images, and vulnerabilities. */
export const IMAGE_FORMS = {
  deleteImageTag: {
    commands: ({ repository, tag }) => [['delete', `${OCI_PREFIX}${repository}:${tag}`]],
    async send({ repository = '', tag = '' }, { packages }) {
      await packages.changeImage({ action: 'deleteTag', ref: toRepository(repository), tag: toImageTag(tag) })
    },
  },
  deleteRepository: {
    nextPage: 'images',
    commands: ({ repository }) => [['delete', `${OCI_PREFIX}${repository}`]],
    async send({ repository = '', confirmed = '' }, { packages }) {
      if (confirmed !== repository)
        throw new MarketplaceError({
          reason: 'CANCELLED',
          message: `nothing was deleted: ${quoted(confirmed)} is not ${repository}`,
          help: 'type the name exactly',
        })
      const ref = toRepository(repository)
      await deleteRepository({
        tags: () => packages.imageTags(repository),
        manifests: () => packages.imageManifests(repository),
        deleteManifest: (digest) =>
          packages.changeImage({ action: 'deleteManifest', ref, digest: toImageDigest(digest) }),
      })
    },
  },
  acceptVulnerability: {
    commands: ({ scope = '', advisory, reason, days }) => [
      command(
        'policy accept',
        [scope, advisory || 'ID'],
        [...option('reason', reason || 'REASON'), ...option('until', days)],
      ),
    ],
    async send(typed, signing) {
      const { advisory = '', reason = '' } = typed
      const untilMs = Date.parse(untilOf(typed, signing) ?? '')
      const change = acceptanceChange(parseAccessScope(scopeOf(typed)), { advisory, reason, untilMs })
      await signing.packages.checkAdvisory(advisory)
      await signing.change({ action: 'setPolicy', ...change })
    },
  },
} satisfies Record<string, Form>
