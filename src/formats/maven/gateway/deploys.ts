import { hash } from 'node:crypto'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { LRUCache } from 'lru-cache'
import { FILE_READERS } from '../../../archive/file-formats.js'
import type { StoredFile } from '../../../archive/stored-file.js'
import { readRange } from '../../../archive/zip-file.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { StreamedBody } from '../../../gateway/edge/streamed-body.js'
import {
  checksumsIn,
  hashing,
  refuseOtherMeanings,
  verifyChecksum,
} from '../../../gateway/files/put-headers.js'
import { receiveFile } from '../../../gateway/files/receive-file.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest, HttpError } from '../../../gateway/gateway-error.js'
import { storedFileOf } from '../../../gateway/package-file.js'
import { isPendingArchive } from '../../../gateway/pending-archive.js'
import { checkPublishRight } from '../../../gateway/publish-right.js'
import { hasReason, MarketplaceError, undefinedOn } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import {
  type PackageId,
  type PackageRef,
  parsePackageRef,
  withVersionText,
} from '../../../model/package-id.js'
import { PENDING_KIND } from '../../../model/pending-version.js'
import { quoted } from '../../../model/quoted.js'
import { entriesAtMost } from '../../../runtime/lru-limit.js'
import { checkFileName } from '../archive/maven-file.js'
import { type Coordinates, inheritedLicense, type Pom } from '../archive/pom.js'
import { versionOfFile } from '../model/file-version.js'
import { MAVEN } from '../model/maven-format.js'
import {
  type ChecksumAlgorithm,
  type MavenPath,
  parseMavenPath,
  snapshotNameOf,
  type VersionFile,
} from '../model/maven-path.js'
import { buildOf, formatBuild, SNAPSHOT } from '../model/maven-versions.js'
import { findInArtifact } from './artifact.js'
import type { Checksums } from './checksums.js'
import { formatUpdated } from './metadata-xml.js'

/** Some tools write the name of the file after its checksum. */
const CHECKSUM_BYTES_MAX = 1_024

const RECENT_CHECKSUMS_MAX = 4_000

/** Between two files of one deploy. */
const DEPLOY_PAUSE_MS_MAX = 5 * 60_000

type Put = FastifyRequest<{ Body: StreamedBody }>

/** A file of a version. */
interface Target {
  readonly id: PackageId
  readonly name: string
}

/** Takes what Maven, Gradle and sbt upload. Each file is published by itself, so they may come in any order and through any node. */
export class Deploys {
  /** The checksums of the small files that came last, as `ALGORITHM PATH`. Tools send them right after each file. */
  readonly #recent = new LRUCache<string, string>(entriesAtMost(RECENT_CHECKSUMS_MAX))

  constructor(
    private readonly parts: GatewayParts,
    private readonly checksums: Checksums,
  ) {}

  async put(path: MavenPath, request: Put, reply: FastifyReply): Promise<FastifyReply> {
    refuseOtherMeanings(request)
    if (path.kind !== 'file') {
      // The registry writes all metadata itself. A client's copy lacks what others have deployed meanwhile.
      for await (const _ of request.body.chunks);
    } else if (path.checksum !== undefined) await this.#compareChecksum(path, path.checksum, request)
    else if (await this.#addFile(path, request)) reply.code(201)
    return reply.send()
  }

  /** @returns false if the same file was there */
  async #addFile(path: VersionFile, request: Put): Promise<boolean> {
    const { body } = request
    const caller = this.parts.callerOf(request)
    const { id, name } = await this.#targetOf(caller, path, 'next')
    checkFileName(name, id)
    const stated = checksumsIn(request)
    // The node checks the right for a small file when it is added.
    const isLarge =
      request.headers['content-length'] === undefined || body.announcedBytes > LIMITS.inlineFileBytesMax
    if (isLarge || name.endsWith('.pom')) await checkPublishRight(caller, id)
    await using file = await receiveFile(this.parts, request, { content: hashing(body.chunks, stated), body })
    for (const checksum of stated) verifyChecksum(checksum, file.sha256)
    const { metadata, identity, pom } = await this.parts.readContent(
      caller,
      FILE_READERS.inspectMavenFile,
      name,
      file,
      id,
    )
    const add = async (more: Partial<typeof metadata>) => {
      const { created } = await file.addTo({ metadata: { ...metadata, ...more } }, { name, identity })
      if (!isLarge) await this.#rememberChecksums(path, file)
      return created
    }
    if (pom !== undefined) {
      const license = await inheritedLicense(pom, (parent) => this.#findPom(caller, parent))
      return await add(license === undefined ? {} : { license })
    }
    // Rules may demand what only the POM can state.
    return await add({}).catch((error: unknown) => {
      if (!hasReason(error, 'PUBLISH_REFUSED')) throw error
      return add({ kind: PENDING_KIND })
    })
  }

  async #rememberChecksums(path: VersionFile, file: StoredFile): Promise<void> {
    const bytes = await readRange(file, 0, file.sizeBytes)
    for (const algorithm of ['sha1', 'md5'] as const)
      this.#recent.set(keyOf(path, algorithm), hash(algorithm, bytes))
  }

  /** Nothing is stored. A checksum that comes before its file cannot be compared. @throws HASH_MISMATCH */
  async #compareChecksum(path: VersionFile, algorithm: ChecksumAlgorithm, request: Put): Promise<void> {
    const caller = this.parts.callerOf(request)
    const text = await checksumText(request.body)
    const words = text.toLowerCase().split(/\s+/)
    if (words.some((word) => word === this.#recent.get(keyOf(path, algorithm)))) return
    const { id, name } = await this.#targetOf(caller, path, 'last')
    const found = await caller.client
      .get(id, this.#demand())
      .catch(undefinedOn('PACKAGE_NOT_FOUND', 'VERSION_NOT_FOUND'))
    const file = found?.files?.find((each) => each.name === name)
    if (file === undefined) return
    // The answer does not say whether the scope is restricted, so the bytes stay out of the shared cache.
    const actual = await this.checksums.of(caller, { ...file, restricted: true }, algorithm)
    if (words.includes(actual)) return
    throw new HttpError(400, {
      reason: 'HASH_MISMATCH',
      message: `the ${algorithm} of ${name} is ${actual} here, and not ${quoted(text.trim())}`,
      help: 'the file stays as it arrived. If it was damaged on the way, deploy it under a new version',
    })
  }

  /**
   * sbt uploads the files of a snapshot without time and number. Such a file joins the last build, unless that has one of its name or is over.
   * @param build `next` for a new file, `last` for the one that came before
   */
  async #targetOf(caller: GatewayCaller, path: VersionFile, build: 'next' | 'last'): Promise<Target> {
    const { folder, file } = path
    const ref = parsePackageRef(MAVEN.qualifiedName(path.name))
    const version = versionOfFile(path)
    if (buildOf(folder) !== undefined)
      throw badRequest(
        `${folder} is a build, and no version`,
        `deploy it into ${buildOf(folder)?.snapshot}`,
        'path',
      )
    if (!version.endsWith(SNAPSHOT) || !file.includes(`-${folder}`))
      return { id: withVersionText(ref, version), name: file }
    const last = await this.#lastBuild(caller, ref, folder)
    const isOver = this.parts.clock.wallMs() - (last?.changedAtMs ?? 0) > DEPLOY_PAUSE_MS_MAX
    const isTaken = (isOver || last?.files.includes(file)) && build === 'next'
    const chosen = last === undefined || isTaken ? this.#buildAfter(folder, last?.version) : last.version
    return { id: withVersionText(ref, chosen), name: file.replace(`-${folder}`, `-${chosen}`) }
  }

  async #lastBuild({ client }: GatewayCaller, ref: PackageRef, snapshot: string) {
    const found = await client.getPackage(ref, this.#demand()).catch(undefinedOn('PACKAGE_NOT_FOUND'))
    const builds = (found?.versions ?? []).flatMap(({ version: { metadata }, files = [] }) => {
      const { version } = metadata.id
      const names = files.map(({ name }) => snapshotNameOf(version, name))
      return buildOf(version)?.snapshot === snapshot
        ? [{ version, files: names, changedAtMs: files.at(-1)?.addedAtMs }]
        : []
    })
    return builds.sort((one, other) => MAVEN.versions.compare(one.version, other.version)).at(-1)
  }

  /** The clock of whoever deployed the last build may be ahead. */
  #buildAfter(snapshot: string, version = ''): string {
    const { timestamp: before = '', number = 0 } = buildOf(version) ?? {}
    const now = formatUpdated(this.parts.clock.wallMs()).replace(/^\d{8}/, '$&.')
    return formatBuild({ snapshot, timestamp: now > before ? now : before, number: number + 1 })
  }

  /** Reads a parent from this registry or from its cache. A deploy does not fail for one that cannot be read. */
  async #findPom(
    caller: GatewayCaller,
    { groupId, artifactId, version }: Coordinates,
  ): Promise<Pom | undefined> {
    const path = parseMavenPath(
      [...groupId.split('.'), artifactId, version, `${artifactId}-${version}.pom`].join('/'),
    )
    if (path?.kind !== 'file') return undefined
    try {
      const found = await findInArtifact(this.parts, caller, path.name, (artifact) => artifact.file(path))
      const archive = isPendingArchive(found) ? await found.whole() : found
      return await this.parts.readContent(
        caller,
        FILE_READERS.readPom,
        path.file,
        storedFileOf(this.parts, caller, archive),
      )
    } catch (error) {
      if (error instanceof MarketplaceError) return undefined
      throw error
    }
  }

  /** The feed has every write that was acknowledged before the request. */
  #demand() {
    const { index: minIndex, historyId } = this.parts.changes
    return { consistency: 'stale', minIndex, historyId } as const
  }
}

function keyOf({ name, folder, file }: VersionFile, algorithm: ChecksumAlgorithm): string {
  return `${algorithm} ${name}/${folder}/${file}`
}

/** @throws INVALID_ARGUMENT */
async function checksumText({ chunks }: StreamedBody): Promise<string> {
  let text = ''
  for await (const chunk of chunks) {
    if (text.length + chunk.length > CHECKSUM_BYTES_MAX)
      throw badRequest(`a checksum has at most ${CHECKSUM_BYTES_MAX} bytes`, 'send it in hex')
    text += Buffer.from(chunk).toString('latin1')
  }
  return text
}
