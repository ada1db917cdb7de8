import { formatAccessScope, parseAccessScope } from '../../access/access-scope.js'
import type { AccessSettings, Account, AccountKey } from '../../access/access-store.js'
import type { AccountName } from '../../access/account-name.js'
import type { NamespaceLink } from '../../access/people/namespace-links.js'
import type { ScopedRole } from '../../access/people/token-scopes.js'
import { ROLES, type Role } from '../../access/role.js'
import { abilitiesOf, TOKEN_ABILITIES, withAbilities } from '../../access/token-abilities.js'
import type { Decoder, Encoder } from '../../model/codec.js'
import type { Namespace } from '../../model/package-id.js'

// The fields that cluster version 4 adds to the end of accounts, keys and settings. A record that has none of them is written as before.

const isSet = (...fields: unknown[]) => fields.some((field) => field !== undefined)
const texts = (out: Encoder, list: readonly string[]) => out.list(list, (each) => out.text(each))
const readTexts = <Text extends string>(input: Decoder) => input.list(() => input.text() as Text)
const readFlag = (input: Decoder) => input.bool() || undefined

export function hasAccountTail({ addedIndex, hasMembers, teams, sso, backupIndex }: Account): boolean {
  return isSet(addedIndex, hasMembers, teams, sso, backupIndex)
}

export function encodeAccountTail(out: Encoder, account: Account): void {
  out.optional(account.addedIndex, (index) => out.uint(index)).bool(account.hasMembers === true)
  out.optional(account.backupIndex, (index) => out.uint(index))
  out.optional(account.teams, (teams) => out.list(teams, ({ team, index }) => out.text(team).uint(index)))
  out.optional(account.sso, ({ issuer, subject, groups, untilMs, isProvisioned, index }) => {
    texts(out.text(issuer).text(subject), groups).uint(untilMs).bool(isProvisioned).uint(index)
  })
}

export function decodeAccountTail(input: Decoder): Partial<Account> {
  return {
    addedIndex: input.optional(() => input.uint()),
    hasMembers: readFlag(input),
    backupIndex: input.optional(() => input.uint()),
    teams: input.optional(() =>
      input.list(() => ({ team: input.text() as AccountName, index: input.uint() })),
    ),
    sso: input.optional(() => ({
      issuer: input.text(),
      subject: input.text(),
      groups: readTexts(input),
      untilMs: input.uint(),
      isProvisioned: input.bool(),
      index: input.uint(),
    })),
  }
}

export function hasKeyTail({ token, invitation }: AccountKey): boolean {
  return isSet(token?.backup, token?.createdBy, invitation)
}

export function encodeKeyTail(out: Encoder, { token, invitation }: AccountKey): void {
  out.optional(token?.backup, (backup) => out.bool(backup))
  out.optional(token?.createdBy, (name) => out.text(name))
  out.optional(invitation, ({ inviter, name, teams, role, scope, existing }) => {
    texts(out.text(inviter).text(name), teams).byte(ROLES.indexOf(role))
    out.text(formatAccessScope(scope)).bool(existing === true)
  })
  const abilities = abilitiesOf(token)
  const further = token?.further
  // Each list at the end needs those before it.
  if (abilities.length > 0 || further !== undefined)
    out.list(abilities, (each) => out.byte(TOKEN_ABILITIES.indexOf(each)))
  if (further !== undefined)
    out.list(further, ({ role, scope }) => out.byte(ROLES.indexOf(role)).text(formatAccessScope(scope)))
}

export function withKeyTail(input: Decoder, key: AccountKey): AccountKey {
  const backup = input.optional(() => input.bool())
  const createdBy = input.optional(() => input.text() as AccountName)
  const invitation = input.optional(() => ({
    inviter: input.text() as AccountName,
    name: input.text() as AccountName,
    teams: readTexts<AccountName>(input),
    role: ROLES[input.byte()] as Role,
    scope: parseAccessScope(input.text()),
    existing: readFlag(input),
  }))
  const codes = input.remaining === 0 ? [] : input.list(() => input.byte())
  const abilities = withAbilities(TOKEN_ABILITIES.filter((_, code) => codes.includes(code)))
  const scopes = input.remaining > 0 && { further: input.list(() => decodeScopedRole(input)) }
  return {
    ...key,
    token: key.token && { ...key.token, backup, createdBy, ...abilities, ...scopes },
    invitation,
  }
}

function decodeScopedRole(input: Decoder): ScopedRole {
  return { role: ROLES[input.byte()] as ScopedRole['role'], scope: parseAccessScope(input.text()) }
}

export function hasSettingsTail({ backupsConfirmed, restricted, ssoRules, links }: AccessSettings): boolean {
  return isSet(backupsConfirmed, restricted, ssoRules, links)
}

export function encodeSettingsTail(out: Encoder, settings: AccessSettings): void {
  out.bool(settings.backupsConfirmed === true).optional(settings.restricted, (list) => texts(out, list))
  out.optional(settings.ssoRules, (rules) =>
    out.list(rules, ({ issuer, allow, groupsClaim, oauthScopes, expiresDays, admins, teams, index }) => {
      texts(texts(out.text(issuer), allow).text(groupsClaim), oauthScopes).uint(expiresDays)
      out.bool(admins === true).uint(index)
      out.list(teams, ({ group, team, index }) => out.text(group).text(team).uint(index))
    }),
  )
  // From cluster version 5 on.
  if (settings.links !== undefined) encodeLinks(out, settings.links)
}

function encodeLinks(out: Encoder, links: readonly NamespaceLink[]): void {
  out.list(links, ({ prefix, namespace = '', index }) => out.text(prefix).text(namespace).uint(index))
  // The fields of cluster version 6 follow the list, in its order.
  if (!links.some(({ keepsDefaults, extension }) => isSet(keepsDefaults, extension))) return
  for (const { keepsDefaults, extension } of links) {
    out.bool(keepsDefaults === true)
    out.optional(extension, ({ index, untilIndex }) => out.uint(index).uint(untilIndex))
  }
}

export function decodeSettingsTail(input: Decoder): Partial<AccessSettings> {
  return {
    backupsConfirmed: readFlag(input),
    restricted: input.optional(() => readTexts<Namespace>(input)),
    ssoRules: input.optional(() =>
      input.list(() => ({
        issuer: input.text(),
        allow: readTexts(input),
        groupsClaim: input.text(),
        oauthScopes: readTexts(input),
        expiresDays: input.uint(),
        admins: readFlag(input),
        index: input.uint(),
        teams: input.list(() => ({
          group: input.text(),
          team: input.text() as AccountName,
          index: input.uint(),
        })),
      })),
    ),
    ...(input.remaining > 0 && { links: decodeLinks(input) }),
  }
}

function decodeLinks(input: Decoder): NamespaceLink[] {
  const links = input.list(() => decodeLink(input))
  if (input.remaining === 0) return links
  return links.map((link) => ({
    ...link,
    keepsDefaults: readFlag(input),
    extension: input.optional(() => ({ index: input.uint(), untilIndex: input.uint() })),
  }))
}

function decodeLink(input: Decoder): NamespaceLink {
  return {
    prefix: input.text() as Namespace,
    namespace: (input.text() || undefined) as Namespace | undefined,
    index: input.uint(),
  }
}
