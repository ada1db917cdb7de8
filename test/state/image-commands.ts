// Commands for images in few words. A blob or manifest is named by a text: its digest is the hash of that, and its size the length.
import type { AccessChange } from '../../src/access/access-change.js'
import { MANIFEST_TYPES } from '../../src/formats/oci/archive/image-manifest.js'
import type { CleanupCommand, Command, ImageCommand } from '../../src/model/command.js'
import type { Digest } from '../../src/model/content-hash.js'
import { type ImageTag, type RepositoryRef, toRepository } from '../../src/model/image-name.js'
import { LIMITS } from '../../src/model/limit.js'
import type { NodeId } from '../../src/model/node-id.js'
import { toNamespace } from '../../src/model/package-id.js'
import { type ImageChange, imageChangeArguments } from '../../src/trust/image-change.js'
import { signStatement } from '../../src/trust/statement.js'
import { access, signerOf } from './access.js'
import { configuration, NOON_MS, requestId, sha256 } from './history.js'
import { setCleanup } from './retention.js'
import { upstreamCommand } from './upstream-cache.js'

let lastRequest = 0x4600_0000

export interface ManifestParts {
  readonly blobs?: readonly string[]
  readonly manifests?: readonly string[]
  readonly subject?: string
  readonly tags?: readonly string[]
}

export function imageCommands(
  repository: string,
  by = 'anna',
  nowMs = () => NOON_MS,
  nextRequest = () => ++lastRequest,
) {
  const ref = toRepository(repository)
  const signed = (change: ImageChange, rest: Partial<ImageCommand> = {}): ImageCommand => {
    const id = requestId(nextRequest())
    const statement = signStatement(signerOf(by), 'change', {
      action: change.action,
      arguments: imageChangeArguments(change),
      clusterId: configuration().clusterId,
      requestId: id,
      signedAtMs: nowMs(),
    })
    const held = { holders: ['node-1', 'node-2'] as NodeId[], leaseEndMs: nowMs() + LIMITS.blobLeaseMs }
    return { type: 'imageChange', requestId: id, statement, sizeBytes: 0, ...held, ...rest }
  }
  return {
    ref,
    link: (blob: string) =>
      signed({ action: 'linkBlob', ref, digest: sha256(blob) }, { sizeBytes: blob.length }),
    mount: (blob: string, from: string) =>
      signed({ action: 'linkBlob', ref, digest: sha256(blob), from: toRepository(from) }, { holders: [] }),
    unlink: (blob: string) => signed({ action: 'unlinkBlob', ref, digest: sha256(blob) }),
    put: (name: string, { blobs = [], manifests = [], subject, tags = [] }: ManifestParts = {}) =>
      signed(
        {
          action: 'putManifest',
          ref,
          digest: sha256(name),
          mediaType: MANIFEST_TYPES.image,
          tags: tags as ImageTag[],
        },
        {
          sizeBytes: name.length,
          manifest: {
            artifactType: undefined,
            subject: subject === undefined ? undefined : sha256(subject),
            blobs: blobs.map(sha256),
            manifests: manifests.map(sha256),
          },
        },
      ),
    delete: (name: string) => signed({ action: 'deleteManifest', ref, digest: sha256(name) }),
    untag: (tag: string) => signed({ action: 'deleteTag', ref, tag: tag as ImageTag }),
  }
}

/** Every change to images, from cluster version 4. Golden files hold their bytes. */
export function everyImageCommand(signedAtMs = NOON_MS): Readonly<Record<string, Command>> {
  let request = 0x4500_0000
  const [web, api] = ['images/tools/web', 'api'].map((name) =>
    imageCommands(
      name,
      'anna',
      () => signedAtMs,
      () => ++request,
    ),
  ) as [Commands, Commands]
  const target = { ref: web.ref, digest: sha256('leaking') }
  return {
    link: web.link('layer'),
    'link-secret': web.link('secret'),
    mount: api.mount('layer', 'images/tools/web'),
    'put-image': web.put('image', { blobs: ['layer'], tags: ['v1', 'old'] }),
    'put-index': web.put('index', { manifests: ['image'], subject: 'other' }),
    'put-leaking': web.put('leaking', { blobs: ['layer', 'secret'], tags: ['v2'] }),
    'put-other': api.put('other'),
    'delete-tag': web.untag('old'),
    'delete-manifest': api.delete('other'),
    unlink: api.unlink('layer'),
    'takedown-image': access({ action: 'takedown', target, reason: 'secret' }, 'anna', {
      request: ++request,
      signedAtMs,
    }),
  }
}

/** Immutable tags, cleanup rules with what they remove, and tags of an upstream, from cluster version 4. Golden files hold their bytes. */
export function cleanupCommands(): Readonly<Record<string, Command>> {
  let request = 0x4700_0000
  const web = imageCommands('images/web', 'anna', undefined, () => ++request)
  const signed = (change: AccessChange) => access(change, 'anna', { request: ++request })
  const [old, last] = ['1', '2'] as [ImageTag, ImageTag]
  const tagged = (tag: string, digest?: Digest) =>
    upstreamCommand({ tagged: { name: 'hub/web', tag, digest } })
  const unused = { untagged: true, olderThanDays: 30, notPulledDays: 90 }
  return {
    'set-immutable': signed({
      action: 'setPolicy',
      namespace: toNamespace('images'),
      immutableTags: ['web:v*'],
    }),
    'set-rule': signed(setCleanup('old', { keepLast: 1, repositories: ['w*'], tags: ['!rc*'] }, 'images')),
    'set-untagged-rule': signed(setCleanup('unused', unused, 'images')),
    link: web.link('layer'),
    'put-image': web.put('image', { blobs: ['layer'] }),
    'put-old': web.put('old', { manifests: ['image'], tags: [old] }),
    'put-last': web.put('last', { tags: [last] }),
    cleanup: {
      type: 'cleanup',
      requestId: requestId(0),
      ref: web.ref,
      rule: 'old',
      lastTags: [last],
      removals: [
        { digest: sha256('old'), tag: old },
        { digest: sha256('image'), follows: sha256('old') },
      ],
      // Both are too young to go.
      expired: [sha256('old')],
      links: [sha256('layer')],
    },
    'upstream-tag': tagged('1', sha256('cached')),
    'upstream-tag-gone': tagged('2'),
  }
}

export function unlinkIdle(ref: RepositoryRef, blobs: readonly string[]): CleanupCommand {
  const idleLinks = blobs.map(sha256)
  return {
    type: 'cleanup',
    requestId: requestId(0),
    ref,
    rule: '',
    lastTags: [],
    removals: [],
    expired: [],
    links: [],
    idleLinks,
  }
}

/** An import, and garbage collection on request, from cluster version 5. Golden files hold their bytes. */
export function importAndCollectCommands(signedAtMs = NOON_MS): Readonly<Record<string, Command>> {
  const web = imageCommands(
    'images/web',
    'anna',
    () => signedAtMs,
    () => 0x4800_0000,
  )
  return {
    'put-imported': { ...web.put('imported', { tags: ['0'] }), createdAtMs: 1_600_000_000_000 },
    'unlink-idle': unlinkIdle(web.ref, ['layer']),
    'end-leases': { type: 'tick', requestId: requestId(0), endLeasesUntilMs: signedAtMs + 1 },
  }
}

type Commands = ReturnType<typeof imageCommands>
