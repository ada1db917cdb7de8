/** Deliberate faults in what the registry takes from clients and upstreams. The simulation has neither, so tests must catch them. */
export const EDGE_FAULTS = [
  // Authorization.
  {
    name: 'a gateway keeps a grant after access has changed',
    file: 'src/gateway/edge/authorizer.ts',
    find: 'cached?.accessGeneration !== this.feed.accessGeneration',
    replace: 'cached === undefined',
    runner: ['vitest', 'run', 'src/gateway/edge/authorizer.test.ts'],
  },
  {
    name: 'a gateway keeps a grant after it has expired',
    file: 'src/gateway/edge/authorizer.ts',
    find: 'clock.wallMs() < cached.expiresMs && ',
    replace: '',
    runner: ['vitest', 'run', 'src/gateway/edge/authorizer.test.ts'],
  },
  {
    name: 'a gateway lets a read-only token publish',
    file: 'src/gateway/edge/authorizer.ts',
    find: '  if (isReadOnly)',
    replace: '  if (false)',
    runner: ['vitest', 'run', 'src/gateway/edge/authorizer.test.ts'],
  },
  {
    name: 'a gateway lets a key without an account publish',
    file: 'src/gateway/edge/authorizer.ts',
    find: "if (mode === 'open' || account !== undefined) return",
    replace: 'return',
    runner: ['vitest', 'run', 'src/gateway/edge/authorizer.test.ts'],
  },
  {
    name: 'the signature of a publish is not verified',
    file: 'src/trust/signature-check.ts',
    find: '!verifier.verify(claim.publicKey, claim.bytes, claim.signature)',
    replace: 'false',
    runner: ['vitest', 'run', 'src/trust/signature-check.test.ts'],
  },
  {
    name: 'a chain of trust may begin with any key',
    file: 'src/trust/chain.ts',
    find: "change.action === 'claimRegistry' && !keys.isRoot(statement.publicKey)",
    replace: 'false',
    runner: ['vitest', 'run', 'src/trust/chain.test.ts'],
  },

  // Hash checks.
  {
    name: 'an archive from the shared cache is not hashed',
    file: 'src/gateway/cache/archive-cache.ts',
    find: " || hash('sha256', archive, 'hex') !== sha256",
    replace: '',
    runner: ['vitest', 'run', 'src/gateway/cache/archive-cache.test.ts'],
  },
  {
    name: 'the hashes that npm declares are not compared',
    file: 'src/gateway/npm/package-body.ts',
    find: 'if (said !== found)',
    replace: 'if (false)',
    runner: ['vitest', 'run', 'src/gateway/npm/package-body.test.ts'],
  },
  {
    name: 'an archive with another hash is extracted',
    file: 'src/archive/extract.ts',
    find: 'digests.sha256 !== sha256',
    replace: 'false',
    runner: ['vitest', 'run', 'src/archive/package-folder.test.ts'],
  },
  {
    name: 'an upstream archive may have another hash',
    file: 'src/upstream/integrity.ts',
    find: 'found !== value',
    replace: 'false',
    runner: ['vitest', 'run', 'src/upstream/integrity.test.ts'],
  },
  {
    name: 'an upstream manifest may have another digest',
    file: 'src/upstream/oci-client.ts',
    find: 'digest !== expected',
    replace: 'false',
    runner: ['vitest', 'run', 'src/upstream/oci-client.test.ts'],
  },

  // Archive limits.
  {
    name: 'an archive may unpack to any multiple of its size',
    file: 'src/archive/archive-reader.ts',
    find: 'this.#tarBytes > this.#sizeBytes * UNPACKED_RATIO_MAX',
    replace: 'false',
    runner: ['vitest', 'run', 'src/archive/inspect.test.ts'],
  },
  {
    name: 'an archive may have any number of entries',
    file: 'src/archive/archive-reader.ts',
    find: 'this.entryCount > LIMITS.archiveEntriesMax',
    replace: 'false',
    runner: ['vitest', 'run', 'src/archive/inspect.test.ts'],
  },
  {
    name: 'an archive may claim any unpacked size',
    file: 'src/archive/archive-reader.ts',
    find: 'this.unpackedBytes > LIMITS.archiveUnpackedBytesMax',
    replace: 'false',
    runner: ['vitest', 'run', 'src/archive/inspect.test.ts'],
  },
  {
    name: 'a path may lead out of its package',
    file: 'src/archive/entry-path.ts',
    find: "segment === '..'",
    replace: 'false',
    runner: ['vitest', 'run', 'src/archive/inspect.test.ts'],
  },
  {
    name: 'a file in a zip archive may have any size',
    file: 'src/archive/zip-file.ts',
    find: 'Math.max(entry.bytes, packedBytes) > bytesMax',
    replace: 'false',
    runner: ['vitest', 'run', 'src/archive/zip-file.test.ts'],
  },

  // Upstream rules.
  {
    name: 'any allow rule lets malware through',
    file: 'src/upstream/upstream-rules.ts',
    find: 'malware !== undefined && !isExcepted',
    replace: 'malware !== undefined && allowing.length === 0',
    runner: ['vitest', 'run', 'src/upstream/upstream-rules.test.ts'],
  },
  {
    name: 'a version of unknown age is old enough',
    file: 'src/upstream/upstream-rules.ts',
    find: 'publishedAtMs !== undefined && nowMs',
    replace: 'publishedAtMs === undefined || nowMs',
    runner: ['vitest', 'run', 'src/upstream/upstream-rules.test.ts'],
  },
  {
    name: 'a version without a license passes a license rule',
    file: 'src/upstream/upstream-rules.ts',
    find: 'license !== undefined && isLicensed',
    replace: 'license === undefined || isLicensed',
    runner: ['vitest', 'run', 'src/upstream/upstream-rules.test.ts'],
  },
  {
    name: 'an allowed tag of an image allows all its tags',
    file: 'src/upstream/upstream-rules.ts',
    find: 'if (allowing.some(applies))',
    replace: 'if (allowing.length > 0)',
    runner: ['vitest', 'run', 'src/upstream/upstream-rules.test.ts'],
  },
  {
    name: "an upstream's token follows a redirect",
    file: 'src/upstream/upstream-client.ts',
    find: 'isOwn || (isFirst && (isNamed || request.needsToken === true))',
    replace: 'isOwn || isNamed || request.needsToken === true',
    runner: ['vitest', 'run', 'src/upstream/upstream-client.test.ts'],
  },
]
