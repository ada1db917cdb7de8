import { type Server, status } from '@grpc/grpc-js'
import { quoted } from '../model/quoted.js'
import type { HealthCheckRequest__Output } from '../rpc/gen/grpc/health/v1/HealthCheckRequest.js'
import type { HealthCheckResponse } from '../rpc/gen/grpc/health/v1/HealthCheckResponse.js'
import { serviceDefinition } from '../rpc/services.js'
import type { Clock, Timer } from '../runtime/clock.js'
import { type ApiContext, serverStream, unary } from './call.js'
import { CallLimit } from './call-limit.js'
import { toleratingUndecodable } from './request-decoding.js'
import { PrescribedStatus } from './status.js'

/** Maximum number of concurrent Watch calls. Each is an idle stream. */
const WATCHERS_MAX = 1_024
const ANSWER_BYTES = 16
/** How often watchers look for a change. Without watchers nothing looks, so an idle node is not woken. */
const LOOK_MS = 250

/**
 * The standard gRPC health service. All services of a node have the same status: they serve while the node can reach a
 * quorum and its state is intact. Load balancers therefore send nothing to a node that is cut off.
 */
export class HealthService {
  readonly #services: ReadonlySet<string>
  /** Callbacks of the watchers that wait for the next look. */
  readonly #watchers = new Set<() => void>()
  #timer: Timer | undefined
  #closed = false

  /** @param services full names of the services. The server as a whole, with the empty name, is always included. */
  constructor(
    services: readonly string[],
    private readonly isServing: () => boolean,
  ) {
    this.#services = new Set(['', ...services])
  }

  addTo(server: Server, api: ApiContext): void {
    server.addService(toleratingUndecodable(serviceDefinition('grpc.health.v1.Health')), {
      Check: unary(api, 'HealthCheck', async ({ service }: HealthCheckRequest__Output) => {
        if (!this.#services.has(service)) throw unknownService(service)
        return { status: this.#status(service) }
      }),
      Watch: serverStream(
        api,
        'HealthWatch',
        ({ service }: HealthCheckRequest__Output, _options, _taken, gone) =>
          this.#watch(service, gone, api.clock),
        () => ANSWER_BYTES,
        new CallLimit('health watches', WATCHERS_MAX),
      ),
    })
  }

  /** Sets the status to not serving, and ends the streams of watchers, which would delay a graceful shutdown. */
  close(): void {
    this.#closed = true
    this.#wakeUp()
  }

  async *#watch(
    service: string,
    gone: AbortSignal,
    clock: Clock,
  ): AsyncGenerator<HealthCheckResponse, void, undefined> {
    let heard: HealthCheckResponse['status']
    for (;;) {
      const now = this.#status(service)
      if (now !== heard) yield { status: now }
      heard = now
      if (this.#closed || gone.aborted) return
      if (this.#status(service) === heard) await this.#nextLook(gone, clock)
    }
  }

  /** Resolves when it is time to look again, or once the watcher has disconnected. */
  #nextLook(gone: AbortSignal, clock: Clock): Promise<void> {
    this.#timer ??= clock.after(LOOK_MS, () => this.#wakeUp())
    return new Promise((resolve) => {
      const wake = () => {
        gone.removeEventListener('abort', wake)
        this.#watchers.delete(wake)
        resolve()
      }
      gone.addEventListener('abort', wake)
      this.#watchers.add(wake)
    })
  }

  #wakeUp(): void {
    this.#timer?.cancel()
    this.#timer = undefined
    for (const wake of [...this.#watchers]) wake()
  }

  #status(service: string): 'SERVING' | 'NOT_SERVING' | 'SERVICE_UNKNOWN' {
    if (!this.#services.has(service)) return 'SERVICE_UNKNOWN'
    return !this.#closed && this.isServing() ? 'SERVING' : 'NOT_SERVING'
  }
}

/** The health protocol prescribes the status NOT_FOUND. */
function unknownService(service: string): PrescribedStatus {
  return new PrescribedStatus(status.NOT_FOUND, {
    reason: 'UNSUPPORTED',
    field: 'service',
    message: `this server has no service ${quoted(service)}`,
    help: 'list the services with server reflection, or leave the name empty to check the server as a whole',
  })
}
