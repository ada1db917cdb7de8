import { DOCKER_HUB_URL, isDockerHub } from '../../../access/upstream/upstream-image-names.js'
import { SourceServer, SourceTrouble } from '../../../cli/moving/source-server.js'
import { nodeClock } from '../../../runtime/node-clock.js'
import { OciClient, type OciRegistry } from '../upstream/oci-client.js'

/** The registry that images come from. */
export class OciSource extends SourceServer<'oci'> {
  readonly registry: OciRegistry = this.upstream
  readonly images = new OciClient(this.client, nodeClock)

  /** @param token `USER:PASSWORD`, a token, or a whole header */
  constructor(address: string, token: string | undefined) {
    super('oci', isDockerHub(address) ? DOCKER_HUB_URL : address, { token })
  }

  /** Returns all repositories, or throws. @throws SourceTrouble */
  async list(): Promise<readonly string[]> {
    const names = await this.images
      .catalog(this.registry)
      .catch((error: unknown) => Promise.reject(this.troubleOf(error)))
    if (typeof names !== 'string' && names.length > 0) return names
    throw new SourceTrouble({
      reason: names === 'doubtful' ? 'NOT_ALLOWED' : 'PACKAGE_NOT_FOUND',
      message: `${this.base} lists no repositories`,
      help: 'use the address that `docker pull` takes, such as the connector port of Nexus. Or name them, as arguments or with --packages FILE; or give USER:PASSWORD of an admin there with --token-file',
    })
  }

  /** Returns the name that the registry has for one that people write. */
  nameThere(name: string): string {
    return isDockerHub(this.base) && !name.includes('/') ? `library/${name}` : name
  }
}
