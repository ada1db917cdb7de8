import { IMAGE_KINDS, type ImageDetails, type RepositorySummary } from '../model/image.js'
import { repositoryName, toRepository } from '../model/image-name.js'
import { type Received, required, type Sent, textOrAbsent } from './message.js'

export function imageDetailsToMessage({ platforms, keywords, ...rest }: ImageDetails): Sent<'ImageDetails'> {
  return { ...rest, platforms: [...platforms], keywords: [...keywords] }
}

export function imageDetailsFromMessage(message: Received<'ImageDetails'>): ImageDetails {
  return {
    ...message,
    kind: IMAGE_KINDS.find((each) => each === message.kind) ?? 'artifact',
    description: textOrAbsent(message.description),
    license: textOrAbsent(message.license),
  }
}

export function repositorySummaryToMessage({
  ref,
  details,
  ...rest
}: RepositorySummary): Sent<'ImageRepository'> {
  return { ...rest, repository: repositoryName(ref), details: imageDetailsToMessage(details) }
}

export function repositorySummaryFromMessage(message: Received<'ImageRepository'>): RepositorySummary {
  const { manifests, tags, sizeBytes, changedAtMs } = message
  return {
    ref: toRepository(message.repository),
    manifests,
    tags,
    sizeBytes,
    changedAtMs,
    ...(message.pulls > 0 && { pulls: message.pulls }),
    shownTag: textOrAbsent(message.shownTag),
    details: imageDetailsFromMessage(required(message.details, 'repository.details')),
  }
}
