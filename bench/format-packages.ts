// A small package of each format, as the requests that publish and install it.
import { hash, randomBytes } from 'node:crypto'
import { bodyOf } from '../test/integration/crate-fixture.js'
import { imageOf } from '../test/integration/image-fixture.js'
import { pathOf, pomOf } from '../test/integration/pom-fixture.js'
import { wheelOf } from '../test/integration/wheel-fixture.js'
import { moduleZipOf, nupkgOf, pushOf } from '../test/integration/zip-fixtures.js'
import { archiveOf, type HttpWrite, NpmClient, npmArchive } from './npm-client.js'

const CONTENT_BYTES = 50_000
const VERSION = '1.0.0'
/** Where Gitea has the packages of its user. */
const GITEA = '/api/packages/ada'

export type Product = 'ours' | 'gitea'

/** All paths begin at the root of the server. */
export interface BenchPackage {
  /** In the order in which they are sent. */
  readonly writes: readonly HttpWrite[]
  /** What a client reads before the file. */
  readonly lookups: readonly string[]
  readonly file: string
}

export interface BenchFormat {
  readonly title: string
  /** @param team the beginning of its name @param name letters and digits */
  make(product: Product, team: string, name: string): Promise<BenchPackage>
}

const content = () => randomBytes(CONTENT_BYTES)

function put(path: string, body: Uint8Array | string, type?: string): HttpWrite {
  return { method: 'PUT', path, body: Buffer.from(body), type }
}

async function withForm(method: string, path: string, form: FormData): Promise<HttpWrite> {
  const encoded = new Response(form)
  const type = encoded.headers.get('content-type') ?? undefined
  return { method, path, type, body: Buffer.from(await encoded.arrayBuffer()) }
}

const baseOf = (product: Product, route: string) => (product === 'ours' ? `/${route}` : `${GITEA}/${route}`)

export const BENCH_FORMATS = {
  npm: {
    title: 'npm',
    async make(product, team, short) {
      const [base, name] = [baseOf(product, 'npm'), `${team}-${short}`]
      const body = new NpmClient(base).publishBody(
        name,
        VERSION,
        await npmArchive(name, VERSION, CONTENT_BYTES),
      )
      const folder = product === 'ours' ? '' : `${VERSION}/`
      return {
        writes: [put(`${base}/${name}`, body, 'application/json')],
        lookups: [`${base}/${name}`],
        file: `${base}/${name}/-/${folder}${name}-${VERSION}.tgz`,
      }
    },
  },
  cargo: {
    title: 'cargo',
    async make(product, team, short) {
      const [base, name] = [baseOf(product, 'cargo/api/v1/crates'), `${team}-${short}`]
      const crate = await archiveOf({
        [`${name}-${VERSION}/Cargo.toml`]: Buffer.from(
          `[package]\nname = "${name}"\nversion = "${VERSION}"\n`,
        ),
        [`${name}-${VERSION}/data.bin`]: content(),
      })
      const writes = [put(`${base}/new`, bodyOf({ name, vers: VERSION }, crate))]
      return { writes, lookups: [], file: `${base}/${name}/${VERSION}/download` }
    },
  },
  pypi: {
    title: 'Python',
    async make(product, team, short) {
      const [base, name] = [baseOf(product, 'pypi'), `${team}-${short}`]
      const wheel = wheelOf({ name, version: VERSION, files: { 'data.bin': content() } })
      const form = new FormData()
      const fields = {
        ':action': 'file_upload',
        name,
        version: VERSION,
        sha256_digest: hash('sha256', wheel.bytes),
      }
      for (const [field, value] of Object.entries(fields)) form.set(field, value)
      form.set('content', new Blob([wheel.bytes as BlobPart]), wheel.name)
      const folder = product === 'ours' ? name : `${name}/${VERSION}`
      return {
        writes: [await withForm('POST', product === 'ours' ? `${base}/` : base, form)],
        lookups: [`${base}/simple/${name}/`],
        file: `${base}/files/${folder}/${wheel.name}`,
      }
    },
  },
  oci: {
    title: 'Images',
    async make(product, team, name) {
      const base = product === 'ours' ? `/v2/${team}/${name}` : `/v2/ada/${team}-${name}`
      const { blobs, bytes, mediaType } = imageOf([content()])
      const uploads = blobs.map((blob) => ({
        ...put(`${base}/blobs/uploads/?digest=${blob.digest}`, blob.bytes),
        method: 'POST',
      }))
      const [config, layer] = blobs.map(({ digest }) => `${base}/blobs/${digest}`) as [string, string]
      const manifest = `${base}/manifests/${VERSION}`
      return {
        writes: [...uploads, put(manifest, bytes, mediaType)],
        lookups: [manifest, config],
        file: layer,
      }
    },
  },
  file: {
    title: 'Plain files',
    async make(product, team, name) {
      const file = `${product === 'ours' ? '/files' : `${GITEA}/generic`}/${team}/${name}/data.bin`
      return { writes: [put(file, content())], lookups: [], file }
    },
  },
  maven: {
    title: 'Maven',
    async make(product, team, name) {
      const id = `org.${team}.libs:${name}:${VERSION}`
      const [jar, pom] = ['.jar', '.pom'].map((end) => `${baseOf(product, 'maven')}/${pathOf(id, end)}`) as [
        string,
        string,
      ]
      return { writes: [put(jar, content()), put(pom, pomOf(id))], lookups: [pom], file: jar }
    },
  },
  go: {
    title: 'Go',
    async make(product, team, name) {
      const module = `${team}.example/${name}`
      const start = `${baseOf(product, 'go')}/${module}/@v/v${VERSION}`
      const zip = moduleZipOf(module, `v${VERSION}`, { content: content() })
      return {
        writes: [put(product === 'ours' ? `${start}.zip` : `${GITEA}/go/upload`, zip)],
        lookups: [`${start}.mod`],
        file: `${start}.zip`,
      }
    },
  },
  nuget: {
    title: 'NuGet',
    async make(product, team, name) {
      const id = `${team}.${name}`
      const { body, headers } = pushOf(nupkgOf(id, VERSION, undefined, { content: content() }))
      const [pushPath, base] =
        product === 'ours'
          ? ['/nuget/v3/package', '/nuget/v3/content']
          : [`${GITEA}/nuget`, `${GITEA}/nuget/package`]
      return {
        writes: [put(pushPath, body as Buffer, new Headers(headers).get('content-type') ?? undefined)],
        lookups: [`${base}/${id}/index.json`],
        file: `${base}/${id}/${VERSION}/${id}.${VERSION}.nupkg`,
      }
    },
  },
} satisfies Record<string, BenchFormat>

export type BenchFormatId = keyof typeof BENCH_FORMATS

export async function publishTo(client: NpmClient, { writes }: BenchPackage): Promise<void> {
  for (const each of writes) await client.write(each)
}
