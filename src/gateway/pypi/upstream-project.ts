import { MarketplaceError } from '../../model/error.js'
import type { Found } from '../cache/package-cache.js'
import type { GatewayCaller } from '../callers.js'
import type { Document } from '../document.js'
import type { GatewayParts } from '../gateway.js'
import type { Archive } from '../package-file.js'
import type { CoreMetadata } from './hosted-project.js'
import type { PageType } from './project-page.js'

/** A Python package of an upstream registry. It has the methods of `HostedProject`. */
export class UpstreamProject {
  /** @param name in normal form, without `pypi:` */
  constructor(
    readonly parts: GatewayParts,
    readonly name: string,
    readonly caller: GatewayCaller,
  ) {}

  async page(_type: PageType): Promise<Found<Document>> {
    throw unsupported()
  }

  async file(_name: string): Promise<Archive> {
    throw unsupported()
  }

  async coreMetadata(_name: string): Promise<CoreMetadata> {
    throw unsupported()
  }
}

function unsupported(): MarketplaceError {
  return new MarketplaceError({ reason: 'UNSUPPORTED', message: 'Python has no upstreams', help: '' })
}
