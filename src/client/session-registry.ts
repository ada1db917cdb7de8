import type { Reflected } from '../interface/answer.js'
import type { Content } from '../interface/package-store.js'
import type {
  PublishOptions,
  PublishReceipt,
  RegisterOutcome,
  Registry,
  SignedVersionWithContent,
} from '../interface/registry.js'
import { RelayRegistry } from '../interface/relay-registry.js'
import type { WatchEvent, WatchOptions } from '../interface/watch.js'
import type { ReadDemand } from '../model/read-demand.js'
import type { SignedVersion } from '../model/signed-write.js'
import type { ClientCalls } from './calls/client-calls.js'
import { registerEach } from './calls/register-each.js'

/** `client.registry`: routes every call of the registry through {@link ClientCalls}. */
export class SessionRegistry extends RelayRegistry {
  constructor(private readonly calls: ClientCalls) {
    super()
  }

  publish(
    version: SignedVersionWithContent,
    content: Content,
    options: PublishOptions = {},
  ): Promise<PublishReceipt> {
    return this.calls.write('publish', async ({ registry, store, storesContentItself }) => {
      if (!storesContentItself && registry.publish !== undefined)
        return registry.publish(version, content, options)
      await store.uploadStream(content)
      options.onProgress?.(content.sizeBytes)
      return registry.register(version)
    })
  }

  async *registerMany(
    versions: AsyncIterable<SignedVersion>,
  ): AsyncGenerator<RegisterOutcome, void, undefined> {
    const { registry } = await this.calls.ready()
    const outcomes = registry.registerMany?.(versions) ?? registerEach(registry, versions)
    for await (const outcome of outcomes) {
      if ('receipt' in outcome) this.calls.wrote(outcome.receipt)
      yield outcome
    }
  }

  async *watch(options?: WatchOptions): AsyncGenerator<WatchEvent, void, undefined> {
    const { registry } = await this.calls.ready()
    yield* registry.watch(options)
  }

  protected relayRead<Options extends ReadDemand, Answer>(
    call: string,
    options: Options | undefined,
    next: (registry: Registry, options: Options | undefined) => Promise<Answer>,
  ): Promise<Answer> {
    return this.calls.read(call, options ?? {}, ({ registry }, demand) =>
      next(registry, { ...options, ...demand } as Options),
    )
  }

  protected relayWrite<Answer extends Reflected>(
    call: string,
    next: (registry: Registry) => Promise<Answer>,
  ): Promise<Answer> {
    return this.calls.write(call, ({ registry }) => next(registry))
  }
}
