import { newRequestId } from '../../../model/request-id.js'
import { isOfPackage } from '../../../model/upstream-package.js'
import type { RegistryContext } from '../../../registry/context.js'
import { readStale, tryCatchUp } from '../../../registry/read-view.js'
import { type ReachedUpstream, readBody } from '../../../upstream/upstream-client.js'

/** No registry has more, and none has longer ones. */
const KEYS_MAX = 100
const KEY_LENGTH_MAX = 2_000
const ANSWER_BYTES_MAX = 1024 * 1024
/** The keys that are stored serve meanwhile. */
const RETRY_WITHIN_MS = 1_000
/** Keys hardly ever change, and old ones stay. */
const FRESH_MS = 60 * 60_000

/** The keys with which upstream registries sign for npm. Kept here, so that signatures can be verified without the upstream. */
export class UpstreamKeys {
  readonly #askedMs = new Map<string, number>()

  constructor(
    private readonly context: Pick<
      RegistryContext,
      'state' | 'upstreamClient' | 'clock' | 'random' | 'logger' | 'isMirror'
    >,
  ) {}

  /** Returns JSON texts. */
  async npmKeys(): Promise<readonly string[]> {
    // The upstream, or the keys that this node stored for it, may be a moment old.
    await tryCatchUp(this.context)
    const { settings, known } = await readStale(this.context.state, ({ upstreams }) => ({
      settings: upstreams.settings,
      known: upstreams.npmKeys,
    }))
    const asked = settings.upstreams.filter(isOfPackage).filter(({ protocol }) => protocol === 'npm')
    const found = await Promise.all(asked.map((upstream) => this.#ask(upstream)))
    const fresh = [...new Set(found.flat())].filter((key) => !known.includes(key))
    if (fresh.length > 0) {
      const { state, random } = this.context
      await state.propose({ type: 'upstream', requestId: newRequestId(random), npmKeys: fresh })
    }
    return [...known, ...fresh]
  }

  /** Returns nothing if the upstream has no keys or does not answer: those that are kept still count. */
  async #ask(upstream: ReachedUpstream): Promise<readonly string[]> {
    const { clock, upstreamClient, logger } = this.context
    const nowMs = clock.monotonicMs()
    if (nowMs - (this.#askedMs.get(upstream.url) ?? Number.NEGATIVE_INFINITY) < FRESH_MS) return []
    try {
      const request = {
        url: `${upstream.url}/-/npm/v1/keys`,
        headers: { accept: 'application/json' },
        retryWithinMs: RETRY_WITHIN_MS,
      }
      const body = await upstreamClient.get(upstream, request, async (response) =>
        response.status === 200 ? readBody(upstream, response, ANSWER_BYTES_MAX) : undefined,
      )
      this.#askedMs.set(upstream.url, nowMs)
      return body === undefined ? [] : keysIn(body.toString())
    } catch (error) {
      logger.warn(
        { upstream: upstream.upstream, error: String(error) },
        'could not read the keys of an upstream registry',
      )
      return []
    }
  }
}

/** @throws SyntaxError */
function keysIn(text: string): readonly string[] {
  const { keys } = JSON.parse(text) as { keys?: unknown }
  if (!Array.isArray(keys)) return []
  const texts = keys.slice(0, KEYS_MAX).filter(isKey)
  return texts.map((key) => JSON.stringify(key)).filter(({ length }) => length <= KEY_LENGTH_MAX)
}

function isKey(value: unknown): boolean {
  const key = value as { keyid?: unknown; key?: unknown } | null
  return typeof key === 'object' && typeof key?.keyid === 'string' && typeof key.key === 'string'
}
