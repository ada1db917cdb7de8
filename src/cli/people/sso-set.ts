import { readFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { checkClientSecret } from '../../access/client-secret.js'
import { EVERYBODY, EXPIRES_DAYS_DEFAULT, type SsoSettings } from '../../access/people/sso-rule.js'
import { clientSecretChange } from '../../client/salted-secret.js'
import { MarketplaceError, undefinedOn } from '../../model/error.js'
import { decodeFileText } from '../../model/file-text.js'
import { LIMITS } from '../../model/limit.js'
import { quoted } from '../../model/quoted.js'
import type { CommandContext, Shell } from '../command-context.js'
import { EXIT, ToldInResult } from '../exit-code.js'
import type { Output } from '../output.js'
import { ruleLines } from './sso-rule-lines.js'

export interface SetOptions {
  readonly clientId?: string
  /** `false` removes the secret. */
  readonly clientSecretFile?: string | false
  readonly title?: string
  readonly privateNetwork?: true
  readonly allow?: readonly string[]
  readonly groupsClaim?: string
  readonly oauthScope?: readonly string[]
  readonly expires?: string
  readonly admins?: boolean
}

/** An issuer that is slow or down must not keep an admin from saving a rule. Nodes of earlier releases try none. */
const notTried = undefinedOn('UNSUPPORTED', 'DEADLINE')

/** `ggen-market sso set` */
export async function setSso(context: CommandContext, issuer: string, options: SetOptions): Promise<void> {
  const { clientSecretFile } = options
  const secret = clientSecretFile ? await readSecret(context.shell, clientSecretFile) : undefined
  const { signer } = await context.signingKey(undefined, { make: false })
  const { rule, teams, changed, problems } = await context.withCluster(async ({ access, people }) => {
    const listed = (await access.issuers()).find((each) => each.issuer === issuer)
    const before = (await people.settings()).ssoRules.find((each) => each.issuer === issuer)
    const clientId = options.clientId ?? listed?.clientId
    if (clientId === undefined)
      throw bad('--client-id', 'the OAuth client is missing', 'create one at the issuer, and add --client-id')
    if (listed?.hasClientSecret && clientId !== listed.clientId && clientSecretFile === undefined)
      throw bad(
        '--client-id',
        `another client would lose the secret of ${listed.clientId}`,
        'add --client-secret-file, or --no-client-secret-file if the new client has none',
      )
    const settings = settingsOf(issuer, options, before)
    const isPrivate = options.privateNetwork ?? listed?.privateNetwork ?? false
    if (!isPrivate && !issuer.startsWith('https:'))
      throw bad(
        'ISSUER',
        `${issuer} does not begin with https:`,
        'add --private-network if it is in a network that you trust',
      )
    // This refuses a wrong address before anything is saved.
    await people.tryIssuer(issuer, isPrivate).catch(notTried)
    const made = [
      await access.change(signer, {
        action: 'setIssuer',
        issuer,
        title: options.title ?? listed?.title ?? new URL(issuer).host,
        audience: listed?.audience,
        clientId,
        network: isPrivate ? 'private' : undefined,
      }),
    ]
    if (secret !== undefined) {
      const { change, attachment } = clientSecretChange(issuer, secret)
      made.push(await access.changeWith(signer, change, attachment))
    } else if (clientSecretFile === false)
      made.push(await access.change(signer, { action: 'setClientSecret', issuer }))
    made.push(await access.change(signer, { action: 'setSsoRule', ...settings }))
    return {
      rule: { ...settings, teams: before?.teams ?? [] },
      teams: await people.teams(),
      changed: made.some((each) => each.changed),
      problems: (await people.tryIssuer(issuer, isPrivate).catch(notTried)) ?? ['the issuer was not tried'],
    }
  })
  const { output } = context
  output.result({ ...rule, changed, problems }, ruleLines(rule, teams))
  if (!output.json) advise(output, problems, rule.teams.length > 0)
  // A script that replaces the secret must not take this for a success.
  if (secret !== undefined && problems.length > 0) throw new ToldInResult(EXIT.conflict)
}

function advise(output: Output, problems: readonly string[], mapsGroups: boolean): void {
  for (const problem of problems) output.note(`warning: ${problem}`)
  if (!mapsGroups)
    output.note('people enter as readers. Let a group give a team: ggen-market sso map GROUP TEAM')
  if (problems.length === 0) output.note('the issuer answers. See which claims arrive: ggen-market sso test')
}

/** What the options leave out stays as it was. */
function settingsOf(issuer: string, options: SetOptions, before: SsoSettings | undefined): SsoSettings {
  const oauthScopes = options.oauthScope?.flatMap((each) => each.split(' ').filter(Boolean))
  const expiresDays = options.expires === undefined ? before?.expiresDays : toDays(options.expires)
  return {
    issuer,
    allow: checkedAllow(options.allow ?? before?.allow ?? []),
    groupsClaim: options.groupsClaim ?? before?.groupsClaim ?? 'groups',
    oauthScopes: oauthScopes ?? before?.oauthScopes ?? [],
    expiresDays: expiresDays ?? EXPIRES_DAYS_DEFAULT,
    admins: (options.admins ?? before?.admins) || undefined,
  }
}

/** @param path `-` for standard input. No error repeats it, since somebody may give the secret in its place */
async function readSecret({ stdin, workFolder }: Shell, path: string): Promise<string> {
  const unreadable = (why: string) =>
    new MarketplaceError({
      reason: 'FILE_INVALID',
      field: '--client-secret-file',
      message: `the file with the client secret cannot be read: ${why}`,
      help: 'name a file that has only the secret, or - for standard input',
    })
  const read = path === '-' && stdin !== undefined ? buffer(stdin) : readFile(resolve(workFolder, path))
  const bytes = await read.catch((error: NodeJS.ErrnoException) => {
    throw unreadable(error.code === 'ENOENT' ? 'it does not exist' : String(error.code))
  })
  return checkClientSecret(decodeFileText(bytes, unreadable).trim(), '--client-secret-file')
}

function checkedAllow(allow: readonly string[]): readonly string[] {
  const wrong = allow.find((each) => each !== EVERYBODY && !/^[^=]+=./.test(each))
  if (allow.length > 0 && wrong === undefined) return allow
  throw bad(
    '--allow',
    wrong === undefined ? 'the rule does not say who may enter' : `${quoted(wrong)} is not claim=value`,
    `use --allow groups=NAME or --allow hd=example.org. If the issuer signs in only your own people, use --allow '${EVERYBODY}'`,
  )
}

function toDays(text: string): number {
  const days = Number(/^(\d+)d?$/.exec(text)?.[1])
  if (days >= 1 && days <= LIMITS.ssoExpiresDaysMax) return days
  throw bad(
    '--expires',
    `${quoted(text)} is not 1 to ${LIMITS.ssoExpiresDaysMax} days`,
    'use a number, such as --expires 30',
  )
}

function bad(field: string, message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field, message, help })
}
