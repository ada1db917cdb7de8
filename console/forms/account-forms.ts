import { command, type Form, flag, linesOf, option, scopeOf, sign, untilOf } from './form.js'
import { scopeArguments, scopeOptions } from './token-scopes.js'
import { readTypedKey } from './typed-key.js'

const grantRole: Form = {
  commands: ({ name, role = '', scope, days }) => [
    ['access', 'grant', name || 'NAME', role, scope || '*', ...option('until', days)],
  ],
  send: (typed, signing) =>
    sign(signing, 'grantRole', {
      name: typed.name,
      role: typed.role,
      scope: scopeOf(typed),
      until: untilOf(typed, signing),
    }),
}

/** Accounts with their roles, keys and tokens. */
export const ACCOUNT_FORMS = {
  addAccount: {
    commands: (typed) =>
      grantRole
        .commands(typed)
        .map((words) => [
          ...words,
          ...option('key', readTypedKey(typed.publicKey ?? '') || 'KEY'),
          ...flag('team', typed.kind === 'team'),
        ]),
    async send(typed, signing) {
      const { name, kind, publicKey = '' } = typed
      await sign(signing, 'addAccount', { name, kind, publicKey: readTypedKey(publicKey) })
      await grantRole.send(typed, signing)
    },
  },
  invite: {
    commands: ({ name, team, role, scope, days, existing }) => [
      [
        'invite',
        name || 'NAME',
        ...option('team', linesOf(team)),
        ...(existing === undefined ? option('role', role) : ['--existing']),
        ...option('scope', scope),
        ...option('until', days),
      ],
    ],
    send: async (typed, signing) =>
      sign(signing, 'invite', {
        name: typed.name,
        publicKey: await signing.newToken(),
        teams: linesOf(typed.team),
        role: typed.role,
        scope: scopeOf(typed),
        until: untilOf(typed, signing),
        existing: typed.existing === undefined ? undefined : true,
      }),
  },
  endAccount: {
    commands: ({ name = '' }) => [['access', 'revoke', name]],
    send: ({ name }, signing) => sign(signing, 'endAccount', { name }),
  },
  grantRole,
  withdrawRole: {
    commands: ({ name = '', scope }) => [['access', 'revoke', name, scope || '*']],
    send: (typed, signing) => sign(signing, 'withdrawRole', { name: typed.name, scope: scopeOf(typed) }),
  },
  addKey: {
    commands: ({ name, publicKey = '', days }) => [
      ['keys', 'add', readTypedKey(publicKey) || 'KEY', ...option('account', name), ...option('until', days)],
    ],
    send: (typed, signing) =>
      sign(signing, 'addKey', {
        name: typed.name,
        publicKey: readTypedKey(typed.publicKey ?? ''),
        until: untilOf(typed, signing),
      }),
  },
  /** Also for tokens and invitations. */
  revokeKey: {
    commands: ({ keyId = '' }) => [['keys', 'revoke', keyId]],
    send: ({ keyId }, signing) => sign(signing, 'revokeKey', { keyId }),
  },
  createToken: {
    commands: ({ label, role, scope, days }) => [
      command(
        'token create',
        [label || 'LABEL'],
        [...option('role', role), ...scopeOptions(scope), ...option('until', days)],
      ),
    ],
    send: async (typed, signing) =>
      sign(signing, 'createToken', {
        name: typed.name,
        publicKey: await signing.newToken(),
        ...scopeArguments(typed),
        label: typed.label,
        until: untilOf(typed, signing),
      }),
  },
  setPassword: {
    commands: () => [['access', 'password']],
    send: (typed, signing) => signing.setPassword(typed),
  },
} satisfies Record<string, Form>
