import { MarketplaceError } from '../../src/model/error.js'
import { quoted } from '../../src/model/quoted.js'
import { command, type Form, flag, option, sign } from './form.js'

export const TAKEDOWN_FORMS = {
  /** `id` is the target as the preview names it. `package`, `version` and `upstream` are what is signed of it. */
  takedown: {
    commands: ({ id = '', upstream, reason }) => [
      command('takedown', [id], [...flag('upstream', upstream), ...option('reason', reason || 'REASON')]),
    ],
    async send({ id, confirmed = '', reason = '', version, upstream, ...typed }, signing) {
      if (confirmed !== id)
        throw new MarketplaceError({
          reason: 'CANCELLED',
          message: `nothing was taken down: ${quoted(confirmed)} is not ${id}`,
          help: 'type the name and the version exactly',
        })
      const target = { package: typed.package, version, upstream }
      await sign(signing, 'takedown', { ...target, reason: reason.replace(/\s+/g, ' ') })
    },
  },
} satisfies Record<string, Form>
