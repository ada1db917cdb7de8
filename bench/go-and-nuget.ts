import { randomBytes } from 'node:crypto'
import { moduleZipOf, nupkgOf, pushOf } from '../test/integration/zip-fixtures.js'
import type { Bed } from './bed.js'
import { atLeast, below, type Repository, readRates, startBoth } from './beside-gitea.js'
import { type Figure, ratioFigure } from './figure.js'

const VERSIONS = 50
const CONTENT_BYTES = 50_000
const MODULE = 'example.com/acme/web'

/** Private Go modules and NuGet packages, beside those of Gitea. */
export async function* goAndNuget(bed: Bed): AsyncIterable<Figure> {
  await using both = await startBoth(bed)
  const { ours, gitea } = both
  for (let minor = 0; minor < VERSIONS; minor++) {
    const [version, files] = [`1.${minor}.0`, { content: randomBytes(CONTENT_BYTES) }]
    const zip = { method: 'PUT', body: moduleZipOf(MODULE, `v${version}`, files) as BodyInit }
    await send(ours, `/go/${MODULE}/@v/v${version}.zip`, zip)
    await send(gitea, '/go/upload', zip)
    const push = pushOf(nupkgOf('Acme.Web', version, undefined, files))
    await send(ours, '/nuget/v3/package', push)
    await send(gitea, '/nuget', push)
  }
  const go = [below(ours, `/go/${MODULE}/@v`), below(gitea, `/go/${MODULE}/@v`)]
  const content = [below(ours, '/nuget/v3/content'), below(gitea, '/nuget/package')]
  const registrations = [below(ours, '/nuget/v3/registration'), below(gitea, '/nuget/registration')]
  const reads = [
    ['Go: list of 50 versions', go, '/list'],
    ['Go: go.mod', go, '/v1.0.0.mod'],
    ['Go: zip of 50 KB', go, '/v1.0.0.zip'],
    ['NuGet: list of 50 versions', content, '/acme.web/index.json'],
    ['NuGet: registration of 50 versions', registrations, '/acme.web/index.json'],
    ['NuGet: package of 50 KB', content, '/acme.web/1.0.0/acme.web.1.0.0.nupkg'],
  ] as const
  for (const [name, repositories, path] of reads) {
    const column = await readRates(bed, repositories, path)
    yield ratioFigure(name, 'requests/s', column(0), { name: 'Gitea', values: column(1) }, atLeast(3))
  }
}

async function send(
  { url, token }: Repository,
  path: string,
  { headers, ...init }: RequestInit,
): Promise<void> {
  const answer = await fetch(url + path, {
    ...init,
    headers: { ...headers, authorization: `Bearer ${token}` },
  })
  const text = await answer.text()
  if (!answer.ok) throw new Error(`${answer.url}: ${answer.status} ${text}`)
}
