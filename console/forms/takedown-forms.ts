import { MarketplaceError } from '../../src/model/error.js'
import { formatReference, parseExactImage } from '../../src/model/image-name.js'
import { packageKey } from '../../src/model/package-id.js'
import { quoted } from '../../src/model/quoted.js'
import { command, type Form, flag, option, sign } from './form.js'

export const TAKEDOWN_FORMS = {
  /** `id` is the target as the preview names it. `package`, `version` and `upstream` are what is signed of it. */
  takedown: {
    commands: ({ id = '', upstream, reason }) => [
      command('takedown', [id], [...flag('upstream', upstream), ...option('reason', reason || 'REASON')]),
    ],
    async send({ id = '', confirmed = '', reason = '', version, upstream, ...typed }, signing) {
      checkConfirmed(confirmed, id)
      const target = { package: typed.package, version, upstream }
      await sign(signing, 'takedown', { ...target, reason: reason.replace(/\s+/g, ' ') })
    },
  },
  /** `id` and each word of `referrers` are a repository with a digest. */
  takedownImage: {
    commands: ({ id = '', reason }) => [command('takedown', [id], option('reason', reason || 'REASON'))],
    async send({ id = '', referrers = '', confirmed = '', reason = '' }, signing) {
      checkConfirmed(confirmed, id.replace(/@.*/, ''))
      // The image comes last. After a failure, its preview still lists the referrers that are left.
      for (const image of [...referrers.split(' ').filter(Boolean), id]) {
        const { ref, reference } = parseExactImage(image)
        const target = { package: packageKey(ref), digest: formatReference(reference) }
        await sign(signing, 'takedown', { ...target, reason: reason.replace(/\s+/g, ' ') })
      }
    },
  },
} satisfies Record<string, Form>

function checkConfirmed(typed: string, name: string): void {
  if (typed === name) return
  throw new MarketplaceError({
    reason: 'CANCELLED',
    message: `nothing was taken down: ${quoted(typed)} is not ${name}`,
    help: 'type it exactly as the form shows it',
  })
}
