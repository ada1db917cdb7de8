import { describe, expect, it } from 'vitest'
import { Ed25519Signer } from '../../trust/signer.js'
import { formatToken } from '../../trust/token-text.js'
import type { CommandContext } from '../command-context.js'
import { findToolToken } from './tool-token.js'

const DAY_MS = 24 * 3_600_000
const seed = (byte: number) => new Uint8Array(32).fill(byte)
const [mine, other] = [formatToken(seed(1)), formatToken(seed(2))]

interface Registry {
  readonly claimed: boolean
  readonly account?: string
  /** Days until the token `mine` ends. Absent: the account has no such token. */
  readonly days?: number
}

/** Answers as a registry does, and takes every new token. */
function contextOf({ claimed, account, days }: Registry): CommandContext {
  const signer = Ed25519Signer.fromSeed(seed(1))
  const keys = days === undefined ? [] : [{ keyId: signer.keyId, untilMs: Date.now() + days * DAY_MS }]
  const access = {
    whoAmI: async () => ({ claimed, account, roles: [] }),
    account: async () => ({ keys }),
    change: async () => ({ changed: true }),
  }
  return {
    shell: { env: {} },
    hasCluster: true,
    signInBuild: async () => undefined,
    endpoints: () => ['a:1'],
    withIdentity: async () => ({ account: 'ada' }),
    signingKey: async () => ({ signer }),
    withCluster: (action: (client: object) => Promise<unknown>) =>
      action({ access, people: { links: async () => ({ links: [] }) } }),
  } as unknown as CommandContext
}

describe('the token of a tool', () => {
  it.each<[string, Registry, string | undefined, string[], string | undefined]>([
    ['stays, if nobody has claimed the registry', { claimed: false }, mine, [other], mine],
    ['is that of the other tools, if nobody has claimed it', { claimed: false }, undefined, [other], other],
    ['stays while it counts', { claimed: true, account: 'ada', days: 60 }, mine, [other], mine],
    ['stays for somebody who is not logged in', { claimed: true }, mine, [], mine],
    ['is absent for a new user who is not logged in', { claimed: true }, undefined, [other], undefined],
  ])('%s', async (_, registry, known, others, expected) => {
    expect((await findToolToken(contextOf(registry), 'npm', known, undefined, others)).text).toBe(expected)
  })

  it.each<[string, Registry, string | undefined]>([
    ['there is none', { claimed: true, account: 'ada' }, undefined],
    ['nobody has claimed the registry, and there is none', { claimed: false }, undefined],
    ['nobody has claimed the registry, and there is that of another program', { claimed: false }, 'npm_abc'],
    ['it ends soon', { claimed: true, account: 'ada', days: 3 }, mine],
    ['the registry does not know it', { claimed: true, account: 'ada' }, mine],
  ])('is new if %s', async (_, registry, known) => {
    const { text } = await findToolToken(contextOf(registry), 'npm', known, undefined, [])
    expect(text).toMatch(/^ggm_/)
    expect(text).not.toBe(known)
  })
})
