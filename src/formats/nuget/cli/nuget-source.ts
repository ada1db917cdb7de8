import { entryOf, textOf } from '../../../archive/plain-value.js'
import type { ListedPackageFile } from '../../../cli/format-commands.js'
import { completeNames, readListing } from '../../../cli/moving/listing.js'
import type {
  Source,
  SourceFile,
  SourceNames,
  SourcePackage,
  SourceVersion,
} from '../../../cli/moving/source.js'
import { SourceServer, SourceTrouble } from '../../../cli/moving/source-server.js'
import { type PackageRef, parsePackageRef } from '../../../model/package-id.js'
import type { Table } from '../../../model/table.js'
import { unpackedText } from '../../../runtime/content/expansion.js'
import type { DocumentRequests } from '../../../upstream/document-requests.js'
import { strongestHash } from '../../../upstream/integrity.js'
import { failUnusable } from '../../../upstream/look-up.js'
import { NUGET, NUPKG } from '../model/nuget-format.js'
import { fileAt } from '../model/nuget-layout.js'
import { feedText, fetchFeedBody, parseFeedJson, resourcesOf, tablesOf } from '../upstream/feed.js'
import { fetchRegistration, type RemoteEntry } from '../upstream/registration.js'

const PAGE_ENTRIES = 100

export function openNugetSource(base: string, token: string | undefined): Source {
  return new NugetSource(new SourceServer('nuget', base, { token }))
}

/** No protocol lists symbol packages. They come from the listing of a repository manager. */
export function openListedNugetSource(server: SourceServer, files: readonly ListedPackageFile[]): Source {
  return new NugetSource(server, files)
}

/** A feed of protocol 3, by the address of its service index. */
class NugetSource implements Source {
  readonly manager = 'nuget'

  constructor(
    readonly server: SourceServer,
    private readonly listed: readonly ListedPackageFile[] = [],
  ) {}

  refOf(name: string): PackageRef {
    return parsePackageRef(NUGET.qualifiedName(name.replace(/^nuget:/, '')))
  }

  /** A search leaves out packages whose versions are all unlisted. */
  async list(): Promise<SourceNames> {
    const { server } = this
    const { search } = await server.ask(resourcesOf)
    const listing = await readListing(PAGE_ENTRIES, async (_, from) => {
      const url = `${search}?q=&skip=${from}&take=${PAGE_ENTRIES}&prerelease=true&semVerLevel=2.0.0`
      const page = search === undefined ? undefined : await server.ask((requests) => fetchJson(requests, url))
      const names = tablesOf(page, 'data').flatMap((each) => textOf(each, 'id')?.toLowerCase() ?? [])
      return { names, total: entryOf(page, 'totalHits') }
    })
    return { names: completeNames(server.base, listing), areOwn: false }
  }

  async read(name: string): Promise<SourcePackage> {
    const ref = this.refOf(name)
    const found = await this.server.ask((requests) => fetchRegistration(NUGET.nativeName(ref), requests))
    const entries: RemoteEntry[] = found === undefined ? [] : JSON.parse(unpackedText(found.document))
    if (entries.length === 0)
      throw new SourceTrouble({
        reason: 'PACKAGE_NOT_FOUND',
        message: `${this.server.base} has no version of ${name}`,
        help: 'check the address of the feed and the id',
      })
    return {
      name,
      ref,
      manager: 'nuget',
      versions: entries.map((entry) => versionOf(entry, this.#symbolsOf(entry))),
      tags: new Map(),
      maintainers: [],
      refused: [],
    }
  }

  #symbolsOf({ id, version }: RemoteEntry): SourceFile[] {
    return this.listed.flatMap(({ path, version: listedVersion, archiveUrl, hash, sizeBytes }) => {
      if (listedVersion.toLowerCase() !== version.toLowerCase()) return []
      const ending = fileAt(path)?.ending ?? NUPKG
      return ending === NUPKG ? [] : [{ name: `${id}.${version}${ending}`, archiveUrl, hash, sizeBytes }]
    })
  }
}

async function fetchJson(requests: DocumentRequests, url: string): Promise<Table | undefined> {
  const body = await fetchFeedBody(requests, url)
  try {
    return body && parseFeedJson(feedText(body))
  } catch (cause) {
    return failUnusable(requests, 'its search')(cause as Error)
  }
}

function versionOf(
  { id, version, url, integrity, listed, deprecated, publishedAtMs }: RemoteEntry,
  symbols: readonly SourceFile[],
): SourceVersion {
  const named = strongestHash(integrity)
  const hash = named && {
    algorithm: named.algorithm,
    digest: Buffer.from(named.value, 'base64').toString('hex'),
  }
  return {
    version,
    files: [{ name: `${id}.${version}${NUPKG}`, archiveUrl: url, hash }, ...symbols],
    publishedAtMs,
    deprecated,
    yanked: !listed,
    archiveUrl: '',
    hash: undefined,
  }
}
