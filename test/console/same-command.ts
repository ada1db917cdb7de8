import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { Form, Typed } from '../../console/forms/form.js'
import { FORMS, type FormName } from '../../console/forms/forms.js'
import { accessArguments } from '../../src/access/access-change.js'
import { type RunOptions, runCommand } from '../integration/command-line.js'
import { TestCluster } from '../integration/test-cluster.js'
import { changesOf, TOKEN_KEY } from './form-changes.js'

export type CommandRegistry = Awaited<ReturnType<typeof startCommandRegistry>>

/** A private registry whose admin ada uses the command line. */
export async function startCommandRegistry() {
  const cluster = await TestCluster.start(1)
  const work = await mkdtemp(join(tmpdir(), 'ggen-forms-'))
  const run = async (words: readonly string[], more: Partial<RunOptions> = {}) => {
    const ran = await runCommand(words, {
      endpoints: cluster.endpoints,
      work,
      ask: async () => 'yes',
      ...more,
    })
    // No issuer runs here, so `sso set` saves a secret and then reports that it could not try it.
    const code = words.includes('--client-secret-file=-') ? 4 : 0
    expect(ran.code, `${words.join(' ')}: ${ran.out}${ran.err}`).toBe(code)
    return ran.json
  }
  await run(['keys', 'generate'])
  await run(['access', 'claim', 'ada', '--data', cluster.node(0).config.dataFolder])
  await run(['access', 'mode', 'private'])
  const signed = async (): Promise<{ action: string; arguments?: object }[]> =>
    (await run(['access', 'log'])).changes.map(({ statement }: { statement: object }) => statement)
  return {
    cluster,
    work,
    run,
    /** Runs the commands that a form shows, and expects that they sign what the form would sign. */
    async expectSameAsCommand(name: FormName, typed: Typed, more: Partial<RunOptions> = {}): Promise<void> {
      const before = (await signed()).length
      for (const words of (FORMS[name] as Form).commands(typed))
        await run(words, { json: false, isTTY: true, ...more })
      const byCommand = (await signed())
        .slice(before)
        .map(({ action, arguments: given }) => ({ action, ...given }))
      const byForm = (await changesOf(name, typed)).map((change) =>
        withoutChance({ action: change.action, ...accessArguments(change) }),
      )
      expect(byForm).not.toEqual([])
      expect(byCommand).toEqual(byForm)
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await cluster[Symbol.asyncDispose]()
      await rm(work, { recursive: true, force: true })
    },
  }
}

/** A new token, a new secret and the second of an expiry differ each time. */
function withoutChance(given: Record<string, unknown>): object {
  const { publicKey, secretSha256, until } = given
  const isSameHour = (time: string) => Math.abs(Date.parse(time) - Date.parse(String(until))) < 3_600_000
  return {
    ...given,
    ...(publicKey === TOKEN_KEY && { publicKey: expect.any(String) }),
    ...(secretSha256 !== undefined && { secretSha256: expect.any(String) }),
    ...(until !== undefined && { until: expect.toSatisfy(isSameHour) }),
  }
}
