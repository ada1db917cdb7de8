import { randomBytes } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { LOGIN_LIMITS } from '../../access/login-limits.js'
import { similarGroup } from '../../access/people/sso-test.js'
import type { ShownSsoTest } from '../../client/calls/people-calls.js'
import { MarketplaceError } from '../../model/error.js'
import { unlessPassing } from '../access/web-login.js'
import type { CommandContext } from '../command-context.js'
import { EXIT, ToldInResult } from '../exit-code.js'
import { linkUrl } from './invite-command.js'

/** `ggen-market sso test` */
export async function testSso(
  context: CommandContext,
  issuer: string,
  url: string | undefined,
): Promise<void> {
  const { output } = context
  const nonce = `test-${randomBytes(16).toString('hex')}`
  const link = `${await linkUrl(context, url)}/sign-in/start?${new URLSearchParams({ issuer, nonce })}`
  const endMs = performance.now() + context.timeoutMs(LOGIN_LIMITS.loginMs / 1_000)
  const result = await context.withCluster(async ({ people }) => {
    // Whoever is no admin learns it before anybody signs in.
    await people.findSsoTest(nonce)
    output.note('open this link in a browser, or send it to the person whose sign-in you want to see:')
    output.note(`  ${link}`)
    output.note('waiting… Nobody is signed in by it, and nothing changes')
    while (performance.now() < endMs) {
      await setTimeout(LOGIN_LIMITS.pollMs)
      const found = await people.findSsoTest(nonce).catch(unlessPassing)
      if (found !== undefined) return found
    }
    throw new MarketplaceError({
      reason: 'DEADLINE',
      message: 'nobody has finished the test in time',
      help: 'if the issuer refused, the browser shows why. Run the command again for a new link',
    })
  })
  output.result({ issuer, ...result }, testLines(result))
  if (result.refusal !== undefined) throw new ToldInResult(EXIT.denied)
}

/** Claims and groups are written as JSON, so that spaces and control characters can be seen. */
export function testLines(result: ShownSsoTest): string[] {
  const { claims, account, refusal, teams, unmappedGroups, absentGroups } = result
  const absentLine = (group: string) => {
    const similar = similarGroup(group, unmappedGroups)
    const hint = similar === undefined ? '' : `, but ${JSON.stringify(similar)} did. Groups match exactly`
    return `  the mapped group ${JSON.stringify(group)} did not arrive${hint}`
  }
  return [
    'claims',
    ...Object.entries(claims).map(([name, value]) => `  ${name}: ${JSON.stringify(value)}`),
    'groups',
    ...teams.map(({ group, team }) => `  ${JSON.stringify(group)} gives the team ${team}`),
    ...(teams.length === 0 ? ['  none gives a team'] : []),
    ...(unmappedGroups.length === 0 ? [] : [`  match no mapping: ${JSON.stringify(unmappedGroups)}`]),
    ...absentGroups.map(absentLine),
    refusal === undefined
      ? `this person can sign in, as ${account}`
      : `a sign-in would be refused. The person would read: ${refusal}`,
  ]
}
