import { defined } from '../model/assert.js'
import { type Digest, sha256Hash } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import type { KeyId } from '../model/metadata.js'
import { formatPackageId } from '../model/package-id.js'
import type { StateView } from '../state/state-view.js'
import type { SignatureVerifier } from '../trust/public-key.js'
import {
  fileClaims,
  type PublishVerdict,
  publishClaims,
  type SignatureClaim,
} from '../trust/signature-check.js'
import { fileForm, signedFormSha256 } from '../trust/signed-form.js'
import { addedFileOf, fileChangeText } from '../trust/transparency/file-event.js'
import { decodeEvent, type SignersEvent } from '../trust/transparency/registry-event.js'

/** Publishes verified at once. */
const BATCH = 32
/** Publishes that this node took, and has yet to find in the tree. */
const ADMITTED_MAX = 50_000

interface PlacedClaim extends SignatureClaim {
  readonly position: number
  /** What its leaf does, for an error. */
  readonly what: string
}

/** Where the leaves are read from. Most of them name the same few keys. */
interface AuditSource {
  readonly view: StateView
  readonly tree: StateView['tree']
  readonly publicKeys: Map<KeyId, Uint8Array>
}

export interface TreeAuditParts {
  readonly verifier: SignatureVerifier
  /** Whether these are the keys that the members have shown to this node. */
  knows(event: SignersEvent): boolean
}

/**
 * Verifies again what is in the transparency tree, before this node signs it: the signatures of all publishes and files, whichever node admitted them,
 * and the keys of new signers. Leaves are verified once.
 */
export class TreeAudit {
  #size = 0
  #running: Promise<void> = Promise.resolve()
  readonly #admitted = new Set<string>()

  constructor(private readonly parts: TreeAuditParts) {}

  /** Number of leaves that are known to be right. */
  get size(): number {
    return this.#size
  }

  /** Reports a publish whose signatures this node has verified when it took it. */
  admitted({ signedFormSha256, verifiedKeys }: PublishVerdict): void {
    for (const oldest of this.#admitted) {
      if (this.#admitted.size < ADMITTED_MAX) break
      this.#admitted.delete(oldest)
    }
    this.#admitted.add(
      keyOf(
        signedFormSha256,
        verifiedKeys.map(({ keyId }) => keyId),
      ),
    )
  }

  /** Takes the first `size` leaves for verified. */
  skipTo(size: number): void {
    this.#size = Math.max(this.#size, size)
  }

  /** Resolves once the first `size` leaves are verified. @throws VERIFICATION_FAILED at the first one that is not right */
  reach(view: StateView, size: number): Promise<void> {
    const mine = this.#running.then(() => this.#verify(view, size))
    this.#running = mine.catch(() => {})
    return mine
  }

  async #verify(view: StateView, size: number): Promise<void> {
    while (this.#size < size) {
      const source: AuditSource = { view, tree: view.tree, publicKeys: new Map() }
      const end = Math.min(size, this.#size + BATCH)
      const claims: PlacedClaim[] = []
      for (let position = this.#size; position < end; position++)
        claims.push(...this.#claimsOf(source, position))
      await this.#verifyAll(claims)
      this.skipTo(end)
    }
  }

  /** Returns the signatures that a leaf depends on. @throws VERIFICATION_FAILED if it is wrong whatever they are */
  #claimsOf(source: AuditSource, position: number): readonly PlacedClaim[] {
    const { view, tree } = source
    const event = decodeEvent(defined(tree.leaf(position), 'a leaf within the tree'))
    if (event.action === 'signers' && !this.parts.knows(event))
      throw notRight(position, 'names members by keys that they have not shown to this node')
    const added = addedFileOf(event)
    if (added !== undefined) {
      const [{ id }, what] = [added, `adds ${added.name}`]
      const file = view.fileAt(id, event.index) ?? view.superseded.file(event.index)
      const isSame =
        file !== undefined &&
        fileChangeText({ ...file, id }) === fileChangeText(added) &&
        signedFormSha256(fileForm(id, file)) === event.proofSha256
      if (!isSame) throw notRight(position, `${what}, which the state lacks`)
      const claims = fileClaims(id, file, (keyId) => publicKeyOf(source, keyId))
      return claims.map((claim) => ({ position, what, ...claim }))
    }
    if (event.action !== 'publish' || this.#admitted.delete(keyOf(event.proofSha256, event.keyIds))) return []
    const what = `publishes ${formatPackageId(event.id)}`
    const version = view.superseded.version(event.index) ?? view.version(event.id)
    if (version === undefined) throw notRight(position, `${what}, which the state lacks`)
    const { metadata, signatures, content, unpublished } = version
    const contentSha256 = content?.sha256 ?? unpublished?.contentSha256
    const readmeSha256 = metadata.readmeSha256 ?? unpublished?.readmeSha256
    const { claims, verdict } = publishClaims({
      metadata: readmeSha256 === undefined ? metadata : { ...metadata, readmeSha256 },
      contentHash: contentSha256 && sha256Hash(contentSha256),
      signatures,
      publicKeys: signatures.flatMap(({ keyId }) => publicKeyOf(source, keyId) ?? []),
    })
    if (verdict.signedFormSha256 !== event.proofSha256)
      throw notRight(position, `${what} with another signed form`)
    return claims.map((claim) => ({ position, what, ...claim }))
  }

  async #verifyAll(claims: readonly PlacedClaim[]): Promise<void> {
    if (claims.length === 0) return
    const { verifier } = this.parts
    const areValid = await verifier.verifyAllAside?.(
      claims.map(({ publicKey }) => publicKey),
      claims.map(({ bytes }) => bytes),
      claims.map(({ signature }) => signature),
    )
    if (areValid) return
    for (const { publicKey, bytes, signature, position, what } of claims)
      if (!verifier.verify(publicKey, bytes, signature))
        throw notRight(position, `${what}, but its signature is not valid`)
  }
}

function publicKeyOf({ view, publicKeys }: AuditSource, id: KeyId): Uint8Array | undefined {
  const publicKey = publicKeys.get(id) ?? view.key(id)?.publicKey
  if (publicKey !== undefined) publicKeys.set(id, publicKey)
  return publicKey
}

/** The same text may have been signed by others. */
function keyOf(signedFormSha256: Digest, keyIds: readonly KeyId[]): string {
  return [signedFormSha256, ...keyIds].join(' ')
}

function notRight(position: number, why: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERIFICATION_FAILED',
    message: `leaf ${position} of the transparency log ${why}`,
    help: 'a member let it in without a check, so it may be in the hands of somebody else. Compare the members with `ggen-market cluster verify`, and replace that machine',
    details: { leaf: String(position) },
  })
}
