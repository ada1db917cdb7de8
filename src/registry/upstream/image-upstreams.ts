import { remoteName } from '../../access/upstream/upstream-image-names.js'
import type { Absence } from '../../formats/oci/upstream/oci-client.js'
import { toRepository } from '../../model/image-name.js'
import { repositoryNotFound } from '../../state/image/image-refusals.js'
import type { StoredUpstream } from '../../state/upstream/upstream-settings.js'
import type { CachedSource } from '../../upstream/group-documents.js'
import { DOCUMENT_LIMITS } from '../../upstream/upstream-documents.js'
import { UpstreamFailure } from '../../upstream/upstream-failure.js'
import type { RegistryContext } from '../context.js'
import { type Asked, isAbsence, type Place } from './image-place.js'
import { type Outcome, outcomeOf, RecentAnswers } from './recent-answers.js'
import { sourcesIn } from './upstream-route.js'

export const IMAGE_CACHE_LIMITS = {
  /** Tags whose last check a node remembers. */
  checksMax: 100_000,
  /** Entries of all lists of tags that it remembers. */
  listedTagsMax: 500_000,
  /** A caller for whom something is cached waits this long for the upstream. containerd gives up after 30 s. */
  staleAfterMs: 5_000,
} as const

export type Patience = { readonly retryWithinMs?: number }

/** Returns how long an answer of an upstream is cached. A failure is not. */
export function ttlMsOf(found: unknown): number {
  if (found === undefined) return 0
  return isAbsence(found) ? DOCUMENT_LIMITS.absentMs : DOCUMENT_LIMITS.freshMs
}

/** Chooses the upstream of a repository, and limits the wait for it. */
export class ImageUpstreams {
  readonly #tags: RecentAnswers<readonly string[] | Absence>
  readonly #heads: RecentAnswers<object | Absence>

  constructor(
    private readonly context: Pick<RegistryContext, 'state' | 'ociClient' | 'upstreamClient' | 'clock'>,
  ) {
    this.#tags = new RecentAnswers(
      context.clock,
      IMAGE_CACHE_LIMITS.listedTagsMax,
      (each) => ttlMsOf('answer' in each ? each.answer : undefined),
      ({ length }) => length + 1,
    )
    this.#heads = new RecentAnswers(context.clock, IMAGE_CACHE_LIMITS.checksMax, (each) =>
      ttlMsOf('answer' in each ? each.answer : undefined),
    )
  }

  tags({ upstream, name }: Asked, patience: Patience): Promise<Outcome<readonly string[] | Absence>> {
    return this.#tags.get(`${upstream.setIndex} ${name}`, () =>
      this.context.ociClient.tags(upstream, remoteName(upstream, name), patience),
    )
  }

  /**
   * In a group, the first upstream that has the repository supplies all its images. So does one that has supplied it before.
   * @param reference the manifest that is wanted. Some registries list no tags
   * @throws PACKAGE_NOT_FOUND if no upstream is for the name; UPSTREAM_FAILED if an earlier one fails
   */
  async supplier(place: Place, patience: Patience = {}, reference?: string): Promise<Asked> {
    const last = place.route.upstreams.at(-1)
    if (last === undefined) throw repositoryNotFound(toRepository(place.name))
    const earlier = place.route.upstreams.slice(0, -1)
    const sources = earlier.length === 0 ? [] : await this.#sources(place)
    for (const upstream of earlier) {
      const asked = { ...place, upstream }
      if (sources.some(({ source }) => source === upstream.upstream)) return asked
      if (await this.#mayHave(asked, patience)) return asked
      if (reference !== undefined && (await this.#hasManifest(asked, patience, reference))) return asked
    }
    return { ...place, upstream: last }
  }

  /** @param hasFallback whether the caller can answer from the cache. It then waits only briefly, and the question goes on for the next one */
  async ask<T>(
    place: Place,
    hasFallback: boolean,
    ask: (place: Asked, patience: Patience) => Promise<Outcome<T>>,
    reference?: string,
  ): Promise<Outcome<T>> {
    const { clock } = this.context
    const patience = hasFallback ? { retryWithinMs: DOCUMENT_LIMITS.refreshRetryMs } : {}
    const asking = outcomeOf(this.supplier(place, patience, reference)).then((found) =>
      'failure' in found ? found : ask(found.answer, patience),
    )
    const [first] = place.route.upstreams
    if (!hasFallback || first === undefined) return asking
    const waitMs = this.isDown(place) ? DOCUMENT_LIMITS.waitWhileDownMs : IMAGE_CACHE_LIMITS.staleAfterMs
    return new Promise((resolve) => {
      const timer = clock.after(waitMs, () =>
        resolve({ failure: new UpstreamFailure(first, `it has not answered after ${waitMs / 1000} s`) }),
      )
      asking.then(resolve).finally(() => timer.cancel())
    })
  }

  isDown({ route }: Place): boolean {
    return route.upstreams.some((upstream: StoredUpstream) => this.context.upstreamClient.isDown(upstream))
  }

  /** A registry that refuses the credentials may well have the repository. */
  async #mayHave(asked: Asked, patience: Patience): Promise<boolean> {
    const outcome = await this.tags(asked, patience)
    if ('failure' in outcome) throw outcome.failure
    if (outcome.answer === 'doubtful') return asked.upstream.token !== undefined
    return outcome.answer !== 'absent' && outcome.answer.length > 0
  }

  async #hasManifest({ upstream, name }: Asked, patience: Patience, reference: string): Promise<boolean> {
    const outcome = await this.#heads.get(`${upstream.setIndex} ${name} ${reference}`, () =>
      this.context.ociClient.head(upstream, remoteName(upstream, name), `manifests/${reference}`, patience),
    )
    if ('failure' in outcome) throw outcome.failure
    return !isAbsence(outcome.answer)
  }

  async #sources({ name, route }: Place): Promise<readonly CachedSource[]> {
    await using view = await this.context.state.view({ consistency: 'stale' })
    return await sourcesIn(view, { protocol: 'oci', name }, route)
  }
}
