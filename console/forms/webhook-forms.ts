import { type Form, scopeOf, sign } from './form.js'

export const WEBHOOK_FORMS = {
  removeWebhook: {
    commands: ({ webhook = '' }) => [['webhook', 'remove', webhook]],
    send: (typed, signing) =>
      sign(signing, 'removeWebhook', { webhook: typed.webhook, scope: scopeOf(typed) }),
  },
} satisfies Record<string, Form>
