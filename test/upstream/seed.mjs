// Makes the storage of a verdaccio from lock files: the real documents and archives of exactly the locked versions.
import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { compare } from 'semver'
import { packTarGz } from '../../dist/archive/tar-writer.js'

const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'ggen-marketplace/upstream')
const NPM_CACHE = join(CACHE, 'npm')
/** Packages in one call of npm. */
const BATCH_PACKAGES = 100
const STAND_IN_TIME = '2020-01-01T00:00:00.000Z'

const npm = (...args) =>
  execFileSync('npm', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] }).trim()

/** Returns the entries of the lock files in these folders, by name and version. */
export function lockedPackages(folders) {
  const packages = new Map()
  for (const folder of folders) {
    const lock = JSON.parse(readFileSync(join(folder, 'package-lock.json'), 'utf8'))
    for (const [path, entry] of Object.entries(lock.packages)) {
      if (path === '' || entry.link || entry.inBundle) continue
      const name = entry.name ?? path.split('node_modules/').at(-1)
      packages.set(name, (packages.get(name) ?? new Map()).set(entry.version, entry))
    }
  }
  return packages
}

/** Returns the folder of the storage. Packages that no earlier call needed are fetched from the registry that npm is set to. */
export async function seedStorage(packages) {
  const all = [...packages].flatMap(([name, versions]) => [name, ...versions.keys()])
  const key = hash('sha256', `${all}${readFileSync(fileURLToPath(import.meta.url))}`)
  const storage = join(CACHE, `storage-${key.slice(0, 16)}`)
  if (existsSync(storage)) return storage

  mkdirSync(CACHE, { recursive: true })
  const partial = mkdtempSync(`${storage}-`)
  const read = cacheReader()
  const add = async (name) => writePackage(join(partial, name), name, await read(name, packages.get(name)))
  const missing = []
  for (const name of packages.keys()) await add(name).catch(() => missing.push(name))
  const specs = missing.flatMap((name) =>
    [...packages.get(name).values()].filter(isForThisMachine).map(({ version }) => `${name}@${version}`),
  )
  if (specs.length > 0) console.log(`— fetching ${specs.length} versions into ${CACHE}`)
  for (let at = 0; at < specs.length; at += BATCH_PACKAGES)
    npm('cache', 'add', '--cache', NPM_CACHE, '--prefer-online', ...specs.slice(at, at + BATCH_PACKAGES))
  for (const name of missing) await add(name)
  renameSync(partial, storage)
  return storage
}

/** Returns a function that reads the locked versions of a package from npm's cache, with npm's own library. It throws if one is not there. */
function cacheReader() {
  const pacote = createRequire(npm('exec', '--call', 'node -p process.env.npm_execpath'))('pacote')
  const options = {
    cache: join(NPM_CACHE, '_cacache'),
    registry: npm('config', 'get', 'registry'),
    offline: true,
    fullMetadata: true,
  }
  return async (name, versions) => {
    const entries = [...versions.values()].sort((one, other) => compare(one.version, other.version))
    const real = entries.some(isForThisMachine) ? await pacote.packument(name, options) : undefined
    return Promise.all(
      entries.map(async (entry) => {
        if (!isForThisMachine(entry)) return standIn(name, entry)
        const { version, integrity } = entry
        const manifest = real.versions[version]
        const archive = await pacote.tarball(`${name}@${version}`, {
          ...options,
          resolved: manifest.dist.tarball,
          integrity,
        })
        return { version, manifest, archive, time: new Date(real.time[version]).toISOString() }
      }),
    )
  }
}

/** Tags come from the locked versions, because the real ones move. @param versions lowest first */
function writePackage(folder, name, versions) {
  mkdirSync(folder, { recursive: true })
  const times = versions.map(({ time }) => time).sort()
  const document = {
    _id: name,
    name,
    _rev: '1-0',
    readme: '',
    versions: {},
    'dist-tags': {
      latest: versions.at(-1).version,
      ...(versions.length > 1 && { legacy: versions[0].version }),
    },
    time: { created: times[0], modified: times.at(-1) },
    users: {},
    _uplinks: {},
    _distfiles: {},
    _attachments: {},
  }
  for (const { version, manifest, archive, time } of versions) {
    const file = `${name.split('/').at(-1)}-${version}.tgz`
    writeFileSync(join(folder, file), archive)
    const dist = { ...manifest.dist, tarball: `http://localhost/${name}/-/${file}` }
    document.versions[version] = { ...manifest, dist }
    document._attachments[file] = { shasum: dist.shasum }
    document.time[version] = time
  }
  writeFileSync(join(folder, 'package.json'), JSON.stringify(document))
}

function isForThisMachine({ os, cpu }) {
  const allows = (list, own) => list === undefined || list.some((each) => each === own || /^!/.test(each))
  return allows(os, process.platform) && allows(cpu, process.arch)
}

/** Programs for other machines are large, and nothing installs them. They get an archive with only a manifest. */
async function standIn(name, { version, os, cpu, libc, dependencies }) {
  const manifest = { name, version, os, cpu, libc, dependencies }
  const bytes = Buffer.from(JSON.stringify(manifest))
  const read = async function* () {
    yield bytes
  }
  const archive = await buffer(
    packTarGz([{ path: 'package/package.json', sizeBytes: bytes.length, executable: false, read }]),
  )
  const dist = { shasum: hash('sha1', archive), integrity: `sha512-${hash('sha512', archive, 'base64')}` }
  return { version, archive, time: STAND_IN_TIME, manifest: { ...manifest, _id: `${name}@${version}`, dist } }
}
