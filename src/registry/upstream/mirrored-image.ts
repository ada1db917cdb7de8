import { cachedImageName, hostOf, isNamedWithPrefix } from '../../access/upstream/upstream-image-names.js'
import { hasReason, MarketplaceError, unlessRefused } from '../../model/error.js'
import { repositoryName, toRepository } from '../../model/image-name.js'
import { repositoryNotFound } from '../../state/image/image-refusals.js'
import type { RegistryContext } from '../context.js'
import { openView } from '../read-view.js'
import type { ImageQuestion } from './image-place.js'

/**
 * Answers a client that may use this registry as the mirror of another one.
 * @throws PACKAGE_NOT_FOUND, with `details.mappedRepository` if a repository of this registry stands in for the image
 */
export async function asMirror<T>(
  context: Pick<RegistryContext, 'state'>,
  question: ImageQuestion,
  answer: (question: ImageQuestion) => Promise<T>,
): Promise<T> {
  if (question.host === undefined) return answer(question)
  const [first, second] = await meaningsOf(context, question, question.host)
  return answer(first).catch((error: unknown) => {
    const isMissing = hasReason(
      error,
      'PACKAGE_NOT_FOUND',
      'VERSION_NOT_FOUND',
      'BLOB_NOT_FOUND',
      'UPSTREAM_REFUSED',
    )
    if (hasReason(error, 'PACKAGE_NOT_FOUND') && error.details.mappedRepository !== undefined) throw error
    if (second === undefined || !isMissing) throw error
    return answer(second)
  })
}

/**
 * With `override_path`, containerd puts the prefix of the upstream before the name. Without it, a name may begin so by itself, as
 * `quay.io/quay/busybox` does. The meaning that is cached counts, and otherwise the first that the upstream has.
 */
async function meaningsOf(
  context: Pick<RegistryContext, 'state'>,
  question: ImageQuestion,
  host: string,
): Promise<readonly [ImageQuestion, ImageQuestion?]> {
  const { ref, demand, options } = question
  await using view = await openView(context, demand, options)
  const asked = repositoryName(ref)
  const { hosts, groups } = view.upstreams.routing
  const namespace = hosts.find((each) => each.host === hostOf(host))?.namespace
  if (namespace !== undefined) {
    const inside = unlessRefused(() => toRepository(`${namespace}/${asked}`))
    // With `override_path`, the name begins with the namespace already.
    const isWhole = asked.startsWith(`${namespace}/`) && !(inside && view.images.in(inside).repository())
    const mapped = isWhole ? ref : inside
    if (mapped === undefined || !view.visibility.seesNamed(`oci:${repositoryName(mapped)}`))
      throw repositoryNotFound(ref)
    throw new MarketplaceError({
      reason: 'PACKAGE_NOT_FOUND',
      message: `the images of ${host} are those of the namespace ${namespace} here`,
      help: `pull ${repositoryName(mapped)}`,
      details: { mappedRepository: repositoryName(mapped) },
    })
  }
  const { upstreams } = view.upstreams.settings
  if (!isNamedWithPrefix(upstreams, asked, host)) return [question]
  const meanings = [question, { ...question, host: undefined }] as const
  for (const meaning of meanings) {
    const name = cachedImageName(upstreams, asked, meaning.host, groups)
    const [entry] = name === undefined ? [] : await view.upstreams.versions({ protocol: 'oci', name }, 1)
    if (entry !== undefined) return [meaning]
  }
  return meanings
}
