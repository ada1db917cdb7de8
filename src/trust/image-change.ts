import { JsonFields } from '../access/json-fields.js'
import type { Digest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import {
  formatDigest,
  type ImageTag,
  isMediaType,
  type RepositoryRef,
  repositoryName,
  toImageDigest,
  toImageTag,
  toRepository,
} from '../model/image-name.js'
import { LIMITS } from '../model/limit.js'
import { quoted } from '../model/quoted.js'
import type { Json } from './canonical-json.js'

// Apply stores the errors of this file with their requests, so released texts never change.

/** A change to a repository of images, whose signature every member verifies. Who may publish in its scope may make it. */
export type ImageChange = { readonly ref: RepositoryRef } & (
  | {
      readonly action: 'linkBlob'
      readonly digest: Digest
      /** The repository to mount it from. Absent: it was uploaded. */
      readonly from?: RepositoryRef | undefined
    }
  | {
      readonly action: 'putManifest'
      readonly digest: Digest
      readonly mediaType: string
      readonly tags: readonly ImageTag[]
    }
  | { readonly action: 'deleteManifest' | 'unlinkBlob'; readonly digest: Digest }
  | { readonly action: 'deleteTag'; readonly tag: ImageTag }
)

/** Returns the arguments to sign for a change. */
export function imageChangeArguments(change: ImageChange): Json {
  const repository = repositoryName(change.ref)
  if (change.action === 'deleteTag') return { repository, tag: change.tag }
  const named = { repository, digest: formatDigest(change.digest) }
  if (change.action === 'linkBlob') return { ...named, from: change.from && repositoryName(change.from) }
  if (change.action !== 'putManifest') return named
  return { ...named, mediaType: change.mediaType, tags: change.tags.join(',') || undefined }
}

/** Reads a change from its action and its signed arguments. @throws INVALID_ARGUMENT, INVALID_NAME, INVALID_VERSION */
export function readImageChange(action: string, given: unknown): ImageChange {
  const fields = new JsonFields(given, 'arguments')
  const change = readFields(action as ImageChange['action'], fields)
  fields.end()
  return change
}

function readFields(action: ImageChange['action'], fields: JsonFields): ImageChange {
  const ref = toRepository(fields.text('repository'), 'arguments.repository')
  const digest = () => toImageDigest(fields.text('digest'), 'arguments.digest')
  switch (action) {
    case 'linkBlob': {
      const text = fields.optionalText('from')
      const from = text === undefined ? undefined : toRepository(text, 'arguments.from')
      return { action, ref, digest: digest(), from }
    }
    case 'putManifest': {
      const mediaType = fields.text('mediaType')
      if (!isMediaType(mediaType)) throw fields.refused('mediaType', 'is not a media type')
      const texts = [...new Set(fields.optionalText('tags')?.split(','))]
      if (texts.length > LIMITS.pushedTagsMax)
        throw fields.refused('tags', `has more than ${LIMITS.pushedTagsMax} tags`)
      const tags = texts.map((text) => toImageTag(text, 'arguments.tags'))
      return { action, ref, digest: digest(), mediaType, tags }
    }
    case 'deleteManifest':
    case 'unlinkBlob':
      return { action, ref, digest: digest() }
    case 'deleteTag':
      return { action, ref, tag: toImageTag(fields.text('tag'), 'arguments.tag') }
    default:
      throw new MarketplaceError({
        reason: 'INVALID_ARGUMENT',
        field: 'action',
        message: `${quoted(action)} is not a change to an image that this release knows`,
        help: 'use the same release on the client and on all members',
      })
  }
}
