import type { KeyId } from '../../src/model/metadata.js'
import { packageKey } from '../../src/model/package-id.js'
import type { Configuration } from '../../src/raft/configuration.js'
import type { StateView } from '../../src/state/state-view.js'
import { keyIdOf } from '../../src/trust/public-key.js'
import { Rulebook, type SignedAction } from './access-rulebook.js'

const PAGE = 500

/** Whether a key was let change a package, by the log entry at an index. */
export interface Judged {
  readonly index: number
  readonly keyId: KeyId
  readonly ref: string
  readonly isAllowed: boolean
}

/** The members from one log index on. */
export interface MembersSince {
  readonly index: number
  readonly configuration: Configuration
}

/** What one log entry did, or what a client was told of it. Returns what is wrong with it. */
interface Event {
  readonly index: number
  readonly judge: (rules: Rulebook) => string | undefined
}

/**
 * Goes through what came of a run in the order of its log: whoever published, yanked or changed access had the role for it at that index; nobody was refused who
 * had it; members changed as an admin had approved; there was always an admin.
 */
export class AccessAudit {
  readonly #told: Event[] = []

  /** Adds what a client was told. */
  judged({ index, keyId, ref, isAllowed }: Judged): void {
    const judge = (rules: Rulebook) => {
      if (rules.mayPublish(keyId, ref) === isAllowed) return undefined
      return `${keyId} was ${isAllowed ? 'let change' : 'refused at'} ${ref}`
    }
    this.#told.push({ index, judge })
  }

  /** @returns the first thing that is wrong */
  async check(view: StateView, members: readonly MembersSince[]): Promise<string | undefined> {
    const rules = new Rulebook()
    const events = [
      // First: it was judged by what earlier entries had left behind.
      ...this.#told.filter(({ index }) => index <= view.appliedIndex),
      ...members.map(({ index, configuration }) => ({ index, judge: judgeMembers(configuration) })),
      ...(await accessEvents(view)),
      ...(await packageEvents(view)),
    ]
    for (const { index, judge } of events.sort((a, b) => a.index - b.index)) {
      const wrong = judge(rules)
      if (wrong !== undefined) return `${wrong}, at ${index}`
    }
    return undefined
  }
}

function judgeMembers(configuration: Configuration): Event['judge'] {
  return (rules) => {
    const missing = rules.membersAre(configuration)
    return missing && `the members changed, and no admin approved to ${missing}`
  }
}

async function accessEvents(view: StateView): Promise<Event[]> {
  const events: Event[] = []
  for (let after = 0; ; after = events.at(-1)?.index ?? after) {
    const page = await view.access.listAccessChanges(after, PAGE)
    for (const { index, changedAtMs, statement } of page) {
      const text = JSON.parse(statement.text) as Pick<SignedAction, 'action' | 'arguments'>
      const { publicKey } = text.arguments
      const signed: SignedAction = {
        ...text,
        teams: [text.arguments.teams ?? []].flat(),
        atMs: changedAtMs,
        signer: keyIdOf(statement.publicKey),
        newKey: publicKey === undefined ? undefined : keyIdOf(Buffer.from(publicKey, 'hex')),
      }
      events.push({ index, judge: (rules) => judgeChange(rules, signed) })
    }
    if (page.length < PAGE) return events
  }
}

function judgeChange(rules: Rulebook, signed: SignedAction): string | undefined {
  const what = `${signed.action} ${JSON.stringify(signed.arguments)}, signed by ${signed.signer}`
  if (!rules.mayChange(signed)) return `nobody may do this: ${what}`
  rules.changed(signed)
  return rules.hasAdmin ? undefined : `no admin is left after ${what}`
}

async function packageEvents(view: StateView): Promise<Event[]> {
  const events: Event[] = []
  for (let after = 0; ; after = events.at(-1)?.index ?? after) {
    const page = (await view.changes.after(after, PAGE)) ?? []
    for (const { index, records } of page)
      for (const record of records) {
        // Only takedowns unpublish here, and they are among the changes of access.
        if (!('id' in record) || record.kind === 'unpublished') continue
        const { id, kind } = record
        const signed = kind === 'published' ? view.version(id) : view.fileAt(id, index)
        const keyId = (signed?.signatures[0] ?? view.audit(index))?.keyId
        const ref = packageKey(id)
        const judge = (rules: Rulebook) => {
          if (keyId === undefined || !rules.mayPublish(keyId, ref))
            return `${ref} was ${kind} by ${keyId}, without the role for it`
          if (kind === 'published') rules.published(keyId, ref)
          return undefined
        }
        events.push({ index, judge })
      }
    if (page.length < PAGE) return events
  }
}
