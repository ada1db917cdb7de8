import { readAccessChange } from '../../src/access/access-change.js'
import { bytesToBase64 } from '../../src/model/codec.js'
import { sha256Hex } from '../../src/trust/sha256.js'
import { type Form, flag, linesOf, option, refuseTaken, scopeOf, sign } from './form.js'

export const WEBHOOK_FORMS = {
  /** Adds or changes one. Both make a new secret. */
  setWebhook: {
    commands: ({ webhook, url, scope, events, network }) => [
      [
        'webhook',
        'add',
        webhook || 'NAME',
        url || 'URL',
        ...option('scope', scope),
        ...option('events', linesOf(events).join(',')),
        ...flag('private', network),
      ],
    ],
    async send(typed, signing) {
      const { webhook, url, network } = typed
      refuseTaken(webhook, typed.taken, 'a webhook')
      const secret = signing.newSecret()
      const change = readAccessChange('setWebhook', {
        webhook,
        url,
        scope: scopeOf(typed),
        events: linesOf(typed.events).join(','),
        ...(network && { network }),
        secretSha256: sha256Hex(secret),
      })
      await signing.change(change, { attachment: bytesToBase64(secret) })
    },
  },
  pingWebhook: {
    commands: ({ webhook = '' }) => [['webhook', 'ping', webhook]],
    async send({ webhook = '' }, { packages }) {
      await packages.pingWebhook(webhook)
    },
  },
  removeWebhook: {
    commands: ({ webhook = '' }) => [['webhook', 'remove', webhook]],
    send: (typed, signing) =>
      sign(signing, 'removeWebhook', { webhook: typed.webhook, scope: scopeOf(typed) }),
  },
} satisfies Record<string, Form>
