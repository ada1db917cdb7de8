import type { WhoAmI } from '../../src/client/calls/access-answers.js'
import type { MarketplaceClient } from '../../src/client/marketplace-client.js'
import { GatewayCaller } from '../../src/gateway/callers.js'
import type { ChangesAnswer, PackageAnswer } from '../../src/interface/registry.js'
import { type ErrorReason, MarketplaceError } from '../../src/model/error.js'
import type { HistoryId } from '../../src/model/node-id.js'
import { type PackageRef, parsePackageId } from '../../src/model/package-id.js'
import type { ReadDemand } from '../../src/model/read-demand.js'
import type { WatchedChange } from '../../src/model/watched-change.js'
import { nodeClock } from '../../src/runtime/node-clock.js'

/** A registry of a few numbers: what it was asked, and what it answers. */
export class FakeRegistry {
  index = 1
  historyId = 'one'
  accessIndex = 0
  changes: { readonly index: number; readonly change: WatchedChange }[] = []
  complete = true
  /** How it refuses linearizable reads. */
  refusal: ErrorReason | MarketplaceError | undefined
  readonly asked: string[] = []
  readonly revoked = new Set<string>()
  readonly absent = new Set<string>()
  /** Who reads the namespace `payroll`, which is restricted. */
  readonly members = new Set<string>()
  /** Holds back the answers to `listChanges`. */
  gate: Promise<void> = Promise.resolve()
  /** Holds back the linearizable ones. */
  majority: Promise<void> = Promise.resolve()

  publish(id: string): void {
    this.index++
    this.changes.push({ index: this.index, change: { kind: 'published', id: parsePackageId(id) } })
  }

  revoke(name: string): void {
    this.revoked.add(name)
    this.accessIndex = ++this.index
  }

  /** @param me what it hears when it asks who it is */
  caller(name: string, me: Partial<WhoAmI> = {}): GatewayCaller {
    const check = () => {
      if (this.revoked.has(name)) throw refusal('KEY_REVOKED')
    }
    const sees = ({ namespace }: { namespace?: string | undefined }) =>
      namespace !== 'payroll' || this.members.has(name)
    const registry = {
      listChanges: async (after: number, { consistency, historyId }: ReadDemand): Promise<ChangesAnswer> => {
        this.asked.push(`${name} changes ${consistency === 'stale' ? 'stale' : after}`)
        const { index, accessIndex } = this
        const packagesIndex = this.changes.at(-1)?.index
        const changes = this.changes.flatMap(({ index, change }) =>
          index > after && 'id' in change && sees(change.id) ? [change] : [],
        )
        await this.gate
        if (consistency !== 'stale') await this.majority
        check()
        if (this.refusal !== undefined && consistency !== 'stale')
          throw typeof this.refusal === 'string' ? refusal(this.refusal) : this.refusal
        if (historyId !== undefined && historyId !== this.historyId) throw refusal('HISTORY_MISMATCH')
        return {
          index,
          historyId: this.historyId as HistoryId,
          accessIndex,
          packagesIndex,
          complete: this.complete,
          changes,
        }
      },
      getPackage: async (ref: PackageRef, { minIndex = 0 }: ReadDemand): Promise<PackageAnswer> => {
        this.asked.push(`${name} package ${ref.name}`)
        check()
        if (minIndex > this.index) throw refusal('INDEX_NOT_REACHED')
        if (this.absent.has(ref.name) || !sees(ref)) throw refusal('PACKAGE_NOT_FOUND')
        return {
          ref,
          ...(ref.namespace === 'payroll' && { restricted: true }),
          changedIndex: this.index,
          versions: [] as PackageAnswer['versions'],
          index: this.index,
          historyId: this.historyId,
        } as PackageAnswer
      },
    }
    const whoAmI = async () => ({
      mode: 'private',
      account: name,
      roles: [],
      index: this.index,
      restrictedScopes: this.members.has(name) ? ['payroll/'] : undefined,
      ...me,
    })
    return new GatewayCaller(
      { registry, access: { whoAmI } } as unknown as MarketplaceClient,
      undefined,
      nodeClock,
    )
  }
}

export function refusal(reason: ErrorReason): MarketplaceError {
  return new MarketplaceError({ reason, message: reason, help: '' })
}
