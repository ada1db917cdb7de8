import { expect } from 'vitest'
import { sha256Hex } from '../../src/trust/sha256.js'

type HashesByName = Readonly<Record<string, string>>

/** `formats/record/record.json` of a golden archive: the hashes of what was uploaded, and three tokens. */
interface UploadRecord {
  readonly npm: HashesByName
  readonly crates: HashesByName
  readonly python: HashesByName
  readonly images: HashesByName
  readonly cached: Readonly<Record<'npm' | 'crate' | 'wheel' | 'image', string>>
  readonly referrer: string
  readonly leakyImage: string
  readonly leakyLayer: string
  readonly token: string
  /** The token of a reader without a role in the restricted scope. */
  readonly outsider: string
  readonly revoked: string
}

/** Compares what a gateway serves with what was uploaded to the release, through the protocol of each format. */
export class GoldenFormats {
  constructor(
    private readonly url: string,
    private readonly record: UploadRecord,
  ) {}

  async expectPackages(): Promise<void> {
    const { npm, crates, python } = this.record
    for (const [id, hash] of Object.entries(npm)) expect(await this.#npmHash(id), id).toBe(hash)
    for (const [version, hash] of Object.entries(crates))
      expect(await this.#crateHash('acme-core', version)).toBe(hash)
    for (const [file, hash] of Object.entries(python))
      expect(await this.#pythonHash('acme-py', file)).toBe(hash)
    expect(await this.#json('/npm/@acme/web')).toMatchObject({
      'dist-tags': { latest: '1.1.0', next: '2.0.0-rc.1' },
      versions: { '1.0.0': { deprecated: 'use 1.1' } },
    })
    const nightly = await this.#json('/npm/@acme/nightly')
    expect(Object.keys(nightly.versions)).toEqual(['1.0.0-nightly.3'])
  }

  async expectImages(): Promise<void> {
    const { images, referrer } = this.record
    for (const [name, digest] of Object.entries(images)) {
      const [repository, tag] = name.split(':') as [string, string]
      await this.#expectImage(repository, digest, tag)
    }
    expect(await this.#json(`/v2/acme/app/referrers/${images['acme/app:v1']}`)).toMatchObject({
      manifests: [{ digest: referrer }],
    })
    await this.#expectImage('acme/app', referrer)
    expect(await this.#json('/v2/acme/app/tags/list')).toMatchObject({ tags: ['pr-3', 'v1'] })
  }

  /** The upstreams are gone, so these files can only come from the cache. */
  async expectCachedFiles(): Promise<void> {
    const { npm, crate, wheel, image } = this.record.cached
    expect(await this.#npmHash('far-lib@2.0.0')).toBe(npm)
    expect(await this.#crateHash('far-crate', '0.3.0')).toBe(crate)
    expect(await this.#pythonHash('far-py', 'far_py-3.0-py3-none-any.whl')).toBe(wheel)
    await this.#expectImage('far/base', image, '1')
  }

  /** The takedowns, the restricted scope and the revocation hold. */
  async expectRefusals(): Promise<void> {
    const { token, outsider, revoked, leakyImage, leakyLayer } = this.record
    for (const [path, caller, status] of [
      ['/npm/@acme/leaky/-/leaky-1.0.1.tgz', token, 410],
      [`/v2/acme/app/manifests/${leakyImage}`, token, 404],
      [`/v2/acme/app/blobs/${leakyLayer}`, token, 404],
      ['/npm/@payroll/rates', outsider, 404],
      ['/v2/payroll/job/manifests/1', outsider, 404],
      ['/npm/@acme/web', outsider, 200],
      ['/npm/@acme/web', revoked, 403],
    ] as const)
      expect((await this.#get(path, caller)).status, path).toBe(status)
  }

  async #npmHash(id: string): Promise<string> {
    const at = id.lastIndexOf('@')
    const { versions } = await this.#json(`/npm/${id.slice(0, at)}`)
    return this.#hash(versions[id.slice(at + 1)].dist.tarball)
  }

  async #crateHash(name: string, version: string): Promise<string> {
    const { dl } = await this.#json('/cargo/index/config.json')
    return this.#hash(`${dl}/${name}/${version}/download`)
  }

  async #pythonHash(name: string, file: string): Promise<string> {
    const page = `${this.url}/pypi/simple/${name}/`
    const { files } = await this.#json(page)
    const { url } = files.find(({ filename }: { filename: string }) => filename === file)
    return this.#hash(new URL(url, page).href)
  }

  async #expectImage(repository: string, digest: string, reference = digest): Promise<void> {
    const path = `/v2/${repository}/manifests/${reference}`
    expect(`sha256:${await this.#hash(path)}`, path).toBe(digest)
    const { manifests = [], config = [], layers = [] } = await this.#json(path)
    for (const manifest of manifests) await this.#expectImage(repository, manifest.digest)
    for (const blob of [config, layers].flat())
      expect(`sha256:${await this.#hash(`/v2/${repository}/blobs/${blob.digest}`)}`).toBe(blob.digest)
  }

  async #hash(path: string): Promise<string> {
    return sha256Hex(await this.#body(path))
  }

  async #json(path: string) {
    return JSON.parse((await this.#body(path)).toString())
  }

  async #body(path: string): Promise<Buffer> {
    const answer = await this.#get(path, this.record.token)
    expect(answer.status, path).toBe(200)
    return Buffer.from(await answer.arrayBuffer())
  }

  #get(path: string, token: string): Promise<Response> {
    const accept = path.includes('/pypi/simple/') ? 'application/vnd.pypi.simple.v1+json' : '*/*'
    return fetch(new URL(path, this.url), { headers: { accept, authorization: `Bearer ${token}` } })
  }
}
