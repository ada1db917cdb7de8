import type { TrustChain } from '../client/calls/access-answers.js'
import type { MarketplaceClient, VersionAnswer } from '../client/marketplace-client.js'
import { notPinned } from '../client/verify-version.js'
import { MarketplaceError, undefinedOn } from '../model/error.js'
import { type KeyId, logTimeOf } from '../model/metadata.js'
import { formatPackageId, type PackageId } from '../model/package-id.js'
import { versionIdentity } from '../model/version.js'
import { OpensslVerifier } from '../trust/openssl-verifier.js'
import { keyIdOf } from '../trust/public-key.js'
import { type TrustStep, trustPath } from '../trust/trust-path.js'
import { TrustedKeys } from '../trust/trusted-keys.js'
import type { LockedPackage, TrustRoot } from './lock-file.js'

type Verdict = ReturnType<TrustedKeys['verifyTrust']>
type Distrust = Extract<Verdict, { trusted: false }>

/** A version whose signatures are verified. */
export interface SignedAnswer {
  readonly answer: Pick<VersionAnswer, 'version' | 'publicKeys'>
  /** The keys that signed it. */
  readonly keyIds: readonly KeyId[]
  /** Undefined if the registry knows no accounts. */
  readonly chain: Pick<TrustChain, 'clusterId' | 'links'> | undefined
}

export interface AllowedPublisher {
  /** What the lock pins from now on. Undefined: the keys that signed. */
  readonly root: TrustRoot | undefined
  readonly allowedBy: readonly TrustStep[]
}

/** Returns who allowed a version to be published. Undefined if the registry has no accounts, or only nodes of an older release. */
export async function findTrustChain(
  client: Pick<MarketplaceClient, 'access'>,
  id: PackageId,
): Promise<TrustChain | undefined> {
  return client.access.trustChain(id).catch(undefinedOn('UNSUPPORTED'))
}

/**
 * Checks that a signer was allowed to publish a version. The first installation of a package accepts whoever the registry names as its first admin, or as
 * the owner of the name. Later ones accept only what comes from the same key.
 * @param crypto also knows which keys this program distrusts
 * @param pinned the entry of the package in the lock
 * @param trusted keys that can take the place of the pinned ones
 * @throws VERIFICATION_FAILED
 */
export function checkPublisher(
  crypto: MarketplaceClient['crypto'],
  { answer, keyIds, chain }: SignedAnswer,
  pinned: LockedPackage | undefined,
  trusted: ReadonlySet<KeyId> = new Set(),
): AllowedPublisher {
  const { version } = answer
  const { id } = version.metadata
  const { clusterId = '', links = [] } = chain ?? {}
  const [first] = [...links].sort((one, other) => one.index - other.index)
  const claims = answer.publicKeys
    .filter((publicKey) => keyIds.includes(keyIdOf(publicKey)))
    .map((publicKey) => ({
      clusterId,
      package: id,
      publicKey,
      publishedIndex: version.publishedIndex,
      publishedAtMs: logTimeOf(version),
      // Without signed changes, the signer owns the name by key and is a root itself.
      root: first?.statement.publicKey ?? publicKey,
    }))
  const keys = crypto.verifyTrust === undefined ? new InstallerKeys() : crypto
  const verdicts = claims.map((claim) => keys.verifyTrust?.(links, claim) as Verdict)
  const signer = claims[verdicts.findIndex(({ trusted }) => trusted)]
  const broken = verdicts.filter(isDistrust)
  const revoked = broken.find(({ reason }) => reason === 'revoked')
  if (revoked !== undefined) throw notAllowed(id, revoked)
  if (signer === undefined) throw notAllowed(id, broken[0])
  const root = chain && first && { keyId: keyIdOf(first.statement.publicKey), clusterId: chain.clusterId }
  const isTrusted = [...keyIds, ...(root ? [root.keyId] : [])].some((keyId) => trusted.has(keyId))
  return {
    root: pinnedRoot(id, keyIds, root, isTrusted ? undefined : pinned),
    allowedBy: trustPath(links, signer),
  }
}

/** Returns what the lock pins from now on. A pin never moves by itself. @throws VERIFICATION_FAILED */
function pinnedRoot(
  id: PackageId,
  keyIds: readonly KeyId[],
  root: TrustRoot | undefined,
  pinned: LockedPackage | undefined,
): TrustRoot | undefined {
  if (pinned === undefined) return root
  if (pinned.root === undefined) {
    // From a registry without an admin, or from an older release: it pins the owners at that time. Their signature says nothing about the admin, whom the
    // registry may have made up.
    if (keyIds.some((keyId) => pinned.keyIds.includes(keyId))) return undefined
    throw notPinned(id, keyIds, pinned.keyIds)
  }
  const { keyId, clusterId } = pinned.root
  if (keyIds.includes(keyId) || (root?.keyId === keyId && root.clusterId === clusterId)) return pinned.root
  // The lock has the hash of this very version, which was checked when it was added. An older node cannot prove it again.
  const isSame = versionIdentity(pinned.id.version) === versionIdentity(id.version)
  if (root === undefined && isSame && keyIds.every((each) => pinned.keyIds.includes(each))) return pinned.root
  throw otherRoot(id, root, pinned.root)
}

/** For programs whose own `CryptoVerifier` has no trusted keys. */
class InstallerKeys extends TrustedKeys {
  readonly #verifier = new OpensslVerifier()

  verifySignature(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
    return this.#verifier.verify(publicKey, message, signature)
  }
}

function isDistrust(verdict: Verdict): verdict is Distrust {
  return !verdict.trusted
}

function notAllowed(id: PackageId, distrust: Distrust | undefined): MarketplaceError {
  const { reason = 'missingLink', message = 'no key that signed it is known' } = distrust ?? {}
  return new MarketplaceError({
    reason: 'VERIFICATION_FAILED',
    field: 'signatures',
    message: `nothing shows that the signer of ${formatPackageId(id)} was allowed to publish it: ${message}`,
    help:
      reason === 'revoked' || reason === 'expired'
        ? 'nothing was installed; choose another version, or ask its author for one that is signed with a valid key'
        : 'nothing was installed; tell an admin of the registry, which should not have accepted this version',
    details: { trust: reason },
  })
}

function otherRoot(id: PackageId, actual: TrustRoot | undefined, pinned: TrustRoot): MarketplaceError {
  const text = ({ keyId, clusterId }: TrustRoot) => `the admin with key ${keyId} of registry ${clusterId}`
  const remedy =
    actual === undefined
      ? 'remove the package from ggen-market.lock and add it again'
      : `run \`ggen-market keys trust ${actual.keyId}\``
  const who = actual === undefined ? 'no admin' : text(actual)
  return new MarketplaceError({
    reason: 'VERIFICATION_FAILED',
    field: 'signatures',
    message: `${who} allowed the signer of ${formatPackageId(id)}, but ggen-market.lock accepts only what ${text(pinned)} allowed`,
    help: `check that this is the right registry, and ask an admin whether it was claimed again; if so, ${remedy}`,
    details: { pinned: pinned.keyId, ...(actual !== undefined && { actual: actual.keyId }) },
  })
}
