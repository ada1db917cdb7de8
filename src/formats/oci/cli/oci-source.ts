import { toUpstreamName } from '../../../access/upstream/upstream.js'
import { DOCKER_HUB_URL, isDockerHub } from '../../../access/upstream/upstream-image-names.js'
import { SourceTrouble } from '../../../cli/moving/source-server.js'
import { silentLogger } from '../../../runtime/logger.js'
import { silentMetrics } from '../../../runtime/metrics.js'
import { nodeClock } from '../../../runtime/node-clock.js'
import { nodeRandom } from '../../../runtime/node-random.js'
import { NodeOutbound } from '../../../runtime/outbound/node-outbound.js'
import { UPSTREAM_LIMITS, UpstreamClient } from '../../../upstream/upstream-client.js'
import { UpstreamFailure } from '../../../upstream/upstream-failure.js'
import { OciClient, type OciRegistry } from '../upstream/oci-client.js'

/** The registry that images come from. */
export class OciSource implements Disposable {
  readonly registry: OciRegistry
  readonly client: OciClient
  readonly #outbound = new NodeOutbound()

  /** @param token `USER:PASSWORD`, a token, or a whole header */
  constructor(address: string, token: string | undefined) {
    const url = isDockerHub(address) ? DOCKER_HUB_URL : address
    this.registry = {
      upstream: toUpstreamName('source'),
      protocol: 'oci',
      url,
      packages: [],
      mayBePrivate: true,
      token,
    }
    const http = new UpstreamClient({
      // The command runs for its user, who may reach any network.
      outbound: { open: (download) => this.#outbound.open({ ...download, mayBePrivate: true }) },
      clock: nodeClock,
      random: nodeRandom,
      logger: silentLogger,
      metrics: silentMetrics,
    })
    const { retryAfterMsMax } = UPSTREAM_LIMITS
    const patience = { retryWithinMs: retryAfterMsMax, throttledWithinMs: retryAfterMsMax }
    this.client = new OciClient(
      {
        get: (registry, request, read) => http.get(registry, { ...request, ...patience }, read),
        retrying: (registry, url) => http.retrying(registry, url),
      },
      nodeClock,
    )
  }

  /** Returns all repositories, or throws. @throws SourceTrouble */
  async list(): Promise<readonly string[]> {
    const names = await this.client
      .catalog(this.registry)
      .catch((error: unknown) => Promise.reject(this.troubleOf(error)))
    if (typeof names !== 'string' && names.length > 0) return names
    throw new SourceTrouble({
      reason: names === 'doubtful' ? 'NOT_ALLOWED' : 'PACKAGE_NOT_FOUND',
      message: `${this.registry.url} lists no repositories`,
      help: 'use the address that `docker pull` takes, such as the connector port of Nexus. Or name them, as arguments or with --packages FILE; or give USER:PASSWORD of an admin there with --token-file',
    })
  }

  /** Returns the name that the registry has for one that people write. */
  nameThere(name: string): string {
    return isDockerHub(this.registry.url) && !name.includes('/') ? `library/${name}` : name
  }

  /** Tells a failure of this registry as that of a source. Other errors stay. */
  troubleOf(error: unknown): unknown {
    if (!(error instanceof UpstreamFailure)) return error
    const other =
      error.kind === 'throttled'
        ? 'wait, or sign in there with --token-file'
        : 'check the address and --token-file'
    const first = error.kind === 'unreachable' ? error.help : other
    return new SourceTrouble({
      reason: 'UNREACHABLE',
      message: `${this.registry.url} failed: ${error.why}`,
      help: `${first}. Then run the command again; it goes on where it was`,
      cause: error,
    })
  }

  [Symbol.dispose](): void {
    this.#outbound.close()
  }
}
