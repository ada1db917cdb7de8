import { KNOWN_ISSUERS } from '../../src/access/issuer.js'
import { EXPIRES_DAYS_DEFAULT } from '../../src/access/people/sso-rule.js'
import type { ShownIssuer } from '../../src/client/calls/access-answers.js'
import { command, type Form, flag, linesOf, option, refuseTaken, sign, type Typed } from './form.js'

/** Returns an issuer as a form leaves it. The field `listed` has all issuers as JSON: one issuer can serve both people and CI jobs. */
function issuerIn(typed: Typed) {
  const preset = KNOWN_ISSUERS[typed.issuer ?? '']
  const issuer = preset?.issuer ?? typed.issuer ?? ''
  const before = (JSON.parse(typed.listed ?? '[]') as ShownIssuer[]).find((each) => each.issuer === issuer)
  const known = Object.values(KNOWN_ISSUERS).find((each) => each.issuer === issuer)
  return {
    issuer,
    title: typed.title || (before ?? known)?.title || (issuer.split('/')[2] ?? ''),
    audience: typed.audience?.replace(/\/+$/, '') || before?.audience,
    clientId: typed.clientId || before?.clientId,
    network: typed.privateNetwork !== undefined || before?.privateNetwork ? 'private' : undefined,
  }
}

function issuerWords(typed: Typed): string[] {
  const { title, clientId, network } = issuerIn(typed)
  const options = [...option('client-id', clientId), ...option('title', title)]
  return [typed.issuer || 'ISSUER', ...options, ...flag('private-network', network)]
}

function ruleIn({ allow, groupsClaim, oauthScopes = '', expiresDays, admins }: Typed) {
  return {
    allow: linesOf(allow),
    groupsClaim: groupsClaim || 'groups',
    oauthScopes: oauthScopes.split(' ').filter(Boolean),
    expiresDays: Number(expiresDays || EXPIRES_DAYS_DEFAULT),
    admins: admins === undefined ? undefined : true,
  }
}

const mapping = (verb: string): Form => ({
  commands: ({ issuer, group, team }) => [
    command(`sso ${verb}`, [group || 'GROUP', team || 'TEAM'], option('issuer', issuer)),
  ],
  send: ({ issuer, group, team }, signing) => sign(signing, `${verb}Group`, { issuer, group, team }),
})

/** OpenID Connect issuers, and who may sign in through them. Saving one makes no request to it. */
export const SSO_FORMS = {
  setSso: {
    commands(typed) {
      const { allow, groupsClaim, oauthScopes, expiresDays, admins } = ruleIn(typed)
      // The command keeps what is left out.
      const scopes = typed.hadScopes && oauthScopes.length === 0 ? ['--oauth-scope', ''] : []
      return [
        [
          'sso',
          'set',
          ...issuerWords(typed),
          ...option('allow', allow),
          ...option('groups-claim', groupsClaim),
          ...option('oauth-scope', oauthScopes),
          ...scopes,
          '--expires',
          String(expiresDays),
          admins ? '--admins' : '--no-admins',
        ],
      ]
    },
    async send(typed, signing) {
      const { issuer } = issuerIn(typed)
      refuseTaken(issuer, typed.taken, 'a rule for')
      const rule = { issuer, ...ruleIn(typed) }
      // A wrong rule must not leave the issuer behind.
      await sign({ ...signing, change: async () => {} }, 'setSsoRule', rule)
      await sign(signing, 'setIssuer', issuerIn(typed))
      await sign(signing, 'setSsoRule', rule)
    },
  },
  removeSsoRule: {
    commands: ({ issuer }) => [['sso', 'remove', ...option('issuer', issuer)]],
    send: ({ issuer }, signing) => sign(signing, 'removeSsoRule', { issuer }),
  },
  mapGroup: mapping('map'),
  unmapGroup: mapping('unmap'),
  linkAccount: {
    commands: ({ issuer, name, subject }) => [
      command('sso link', [name || 'NAME', subject || 'SUBJECT'], option('issuer', issuer)),
    ],
    send: ({ issuer, name, subject }, signing) => sign(signing, 'linkAccount', { issuer, name, subject }),
  },
  addIssuer: {
    commands: (typed) => [
      ['access', 'issuer', 'add', ...issuerWords(typed), ...option('public-url', issuerIn(typed).audience)],
    ],
    send: (typed, signing) => sign(signing, 'setIssuer', issuerIn(typed)),
  },
  removeIssuer: {
    commands: ({ issuer = '' }) => [['access', 'issuer', 'remove', issuer]],
    send: ({ issuer }, signing) => sign(signing, 'removeIssuer', { issuer }),
  },
} satisfies Record<string, Form>
