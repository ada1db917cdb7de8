import type { Reflected } from '../interface/answer.js'
import type { ChangeReceipt, OwnersReceipt, Registry } from '../interface/registry.js'
import { notOffered } from '../interface/relay-registry.js'
import type { RequestId, SignedStatement } from '../model/command.js'
import type { ClusterId } from '../model/node-id.js'
import { newRequestId } from '../model/request-id.js'
import type { SignedChange, SignedOwnerChange } from '../model/signed-write.js'
import type { Clock } from '../runtime/clock.js'
import type { Random } from '../runtime/random.js'
import { type PackageChange, packageChangeArguments } from '../trust/package-change.js'
import { type Change, changeForm, type OwnerChange, ownerChangeForm } from '../trust/signed-form.js'
import type { Signer } from '../trust/signer.js'
import { signStatement } from '../trust/statement.js'
import type { ClientCalls } from './calls/client-calls.js'

/** Signs changes and sends them to the client's registry. Each takes effect once, even if it is retried. */
export class SignedChanges {
  #clusterId: ClusterId | undefined

  constructor(
    private readonly calls: ClientCalls,
    private readonly runtime: { readonly clock: Clock; readonly random: Random },
  ) {}

  /** Signs and sends a yank, unyank or deprecation. */
  ofVersion(
    what: Pick<Change, 'action' | 'id' | 'text'>,
    signer: Signer,
    send: (registry: Registry, change: SignedChange) => Promise<ChangeReceipt>,
  ): Promise<ChangeReceipt> {
    return this.#sign(
      what.action,
      signer,
      (moment) => changeForm({ ...what, ...moment }),
      (registry, signed) => send(registry, { ...what, ...signed }),
    )
  }

  /** Signs and sends a change of the owners of a package or namespace. */
  ofOwners(
    what: Pick<OwnerChange, 'action' | 'scope' | 'owner'>,
    signer: Signer,
    send: (registry: Registry, change: SignedOwnerChange) => Promise<OwnersReceipt>,
  ): Promise<OwnersReceipt> {
    return this.#sign(
      what.action,
      signer,
      (moment) => ownerChangeForm({ ...what, ...moment }),
      (registry, signed) => send(registry, { ...what, ...signed }),
    )
  }

  /** Signs and sends a change of tags, or an unpublish. */
  ofPackage(change: PackageChange, signer: Signer): Promise<OwnersReceipt> {
    const requestId = newRequestId(this.runtime.random)
    return this.calls.write(change.action, async ({ registry }) => {
      if (registry.changePackage === undefined) throw notOffered('changePackage')
      const statement = await this.sign(change, signer, requestId, registry)
      return registry.changePackage({ statement, requestId })
    })
  }

  /** Signs a change to a package for a write that it is part of. */
  async sign(
    change: PackageChange,
    signer: Signer,
    requestId: RequestId,
    registry: Pick<Registry, 'identity'>,
  ): Promise<SignedStatement> {
    this.#clusterId ??= (await registry.identity()).clusterId
    return signStatement(signer, 'change', {
      action: change.action,
      arguments: packageChangeArguments(change),
      clusterId: this.#clusterId,
      requestId,
      signedAtMs: Math.floor(this.runtime.clock.wallMs()),
    })
  }

  /** Signs the cluster id, the request id and the time, so that the signature is valid for this change only. */
  #sign<T extends Reflected>(
    call: string,
    signer: Signer,
    form: (moment: Pick<Change, 'clusterId' | 'requestId' | 'signedAtMs'>) => Uint8Array,
    send: (
      registry: Registry,
      signed: Required<Pick<SignedChange, 'signature' | 'publicKey' | 'requestId' | 'signedAtMs'>>,
    ) => Promise<T>,
  ): Promise<T> {
    const requestId = newRequestId(this.runtime.random)
    const signedAtMs = this.runtime.clock.wallMs()
    return this.calls.write(call, async ({ registry }) => {
      this.#clusterId ??= (await registry.identity()).clusterId
      const signature = signer.sign(form({ clusterId: this.#clusterId, requestId, signedAtMs }))
      return send(registry, { signature, publicKey: signer.publicKey, requestId, signedAtMs })
    })
  }
}
