import { TOKEN_ABILITIES, withAbilities } from '../../src/access/token-abilities.js'
import { type Form, flag, option, scopeOf, sign, untilOf } from './form.js'
import { scopeArguments, scopeOptions } from './token-scopes.js'

const member = (verb: string, action: string): Form => ({
  commands: ({ team = '', name }) => [['team', verb, team, name || 'NAME']],
  send: ({ team, name }, signing) => sign(signing, action, { team, name }),
})

const backup = (verb: string): Form => ({
  commands: ({ name, keyId }) => [['access', 'backups', verb, name || 'NAME', ...option('token', keyId)]],
  send: ({ name, keyId }, signing) => sign(signing, `${verb}Backup`, { name, keyId: keyId || undefined }),
})

/** Only a namespace can be restricted, so a plain word is one. */
const namespaceOf = (scope = '') => (/^[^@/*:]+$/.test(scope) ? `@${scope}` : scope)

const restrict = (verb: string): Form => ({
  commands: ({ scope }) => [['access', verb, namespaceOf(scope) || '@SCOPE']],
  send: ({ scope }, signing) =>
    sign(signing, `${verb}Scope`, { scope: scopeOf({ scope: namespaceOf(scope) }) }),
})

/** Teams, service tokens, backups, and who can read. */
export const PEOPLE_FORMS = {
  createTeam: {
    commands: ({ name }) => [['team', 'create', name || 'TEAM']],
    send: ({ name }, signing) => sign(signing, 'createTeam', { name }),
  },
  addTeamMember: member('add', 'addTeamMember'),
  removeTeamMember: member('remove', 'removeTeamMember'),
  allowBackup: backup('allow'),
  denyBackup: backup('deny'),
  confirmBackups: {
    commands: () => [['access', 'backups', 'confirm']],
    send: (_, signing) => sign(signing, 'confirmBackups', {}),
  },
  /** With `replaces`, it then revokes that token. */
  createServiceToken: {
    commands: ({ name, role, scope, days, backup, scan, advisories, noDelete, replaces }) => [
      [
        'token',
        'create',
        name || 'NAME',
        '--service',
        ...option('role', role),
        ...scopeOptions(scope),
        ...option('until', days),
        ...flag('backup', backup),
        ...flag('scan', scan),
        ...flag('advisories', advisories),
        ...flag('no-delete', noDelete),
      ],
      ...(replaces ? [['token', 'revoke', replaces]] : []),
    ],
    async send(typed, signing) {
      const { name, backup, replaces } = typed
      await sign(signing, 'createServiceToken', {
        name,
        label: name,
        ...scopeArguments(typed),
        ...withAbilities(TOKEN_ABILITIES.filter((ability) => typed[ability] !== undefined)),
        until: untilOf(typed, signing),
        publicKey: await signing.newToken(),
        backup: backup === undefined ? undefined : true,
      })
      if (replaces) await sign(signing, 'revokeKey', { keyId: replaces })
    },
  },
  setAccessMode: {
    commands: ({ mode = '' }) => [['access', 'mode', mode]],
    send: ({ mode }, signing) => sign(signing, 'setAccessMode', { mode }),
  },
  restrictScope: restrict('restrict'),
  unrestrictScope: restrict('unrestrict'),
} satisfies Record<string, Form>
