import { checkClientSecret } from '../../src/access/client-secret.js'
import { KNOWN_ISSUERS } from '../../src/access/issuer.js'
import { EXPIRES_DAYS_DEFAULT } from '../../src/access/people/sso-rule.js'
import type { ShownIssuer } from '../../src/client/calls/access-answers.js'
import { clientSecretChange } from '../../src/client/salted-secret.js'
import { bytesToBase64 } from '../../src/model/codec.js'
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

/** An issuer that cannot be tried now does not keep an admin from saving a rule. */
function unlessWrongAddress(error: { readonly reason?: string }): readonly string[] {
  if (error.reason === 'INVALID_ARGUMENT') throw error
  return ['the issuer was not tried']
}

const mapping = (verb: string): Form => ({
  commands: ({ issuer, group, team }) => [
    command(`sso ${verb}`, [group || 'GROUP', team || 'TEAM'], option('issuer', issuer)),
  ],
  send: ({ issuer, group, team }, signing) => sign(signing, `${verb}Group`, { issuer, group, team }),
})

/** OpenID Connect issuers, and who may sign in through them. */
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
          ...option('client-secret-file', typed.clientSecret && (typed.secretFile ?? 'FILE')),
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
      const { issuer, network } = issuerIn(typed)
      refuseTaken(issuer, typed.taken, 'a rule for')
      const rule = { issuer, ...ruleIn(typed) }
      // A wrong rule must not leave the issuer behind.
      await sign({ ...signing, change: async () => {} }, 'setSsoRule', rule)
      const secret = typed.clientSecret && checkClientSecret(typed.clientSecret.trim(), 'clientSecret')
      // This refuses a wrong address before anything is saved.
      await signing.tryIssuer(issuer, network !== undefined).catch(unlessWrongAddress)
      await sign(signing, 'setIssuer', issuerIn(typed))
      if (secret) {
        const { change, attachment } = clientSecretChange(issuer, secret)
        await signing.change(change, { attachment: bytesToBase64(attachment) })
      }
      await sign(signing, 'setSsoRule', rule)
      const problems = await signing.tryIssuer(issuer, network !== undefined).catch(unlessWrongAddress)
      for (const problem of problems) signing.warn(problem)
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
