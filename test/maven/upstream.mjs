import { hash } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'

export const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'ggen-marketplace/maven')
const REPOSITORY = join(CACHE, 'repository')
const CENTRAL = process.env.MAVEN_CENTRAL ?? 'https://repo.maven.apache.org/maven2'

/** Returns a file of the local repository; undefined if there is none. @param fills whether to get a missing one from Central */
export async function fileAt(path, fills) {
  const file = join(REPOSITORY, path)
  if (path.endsWith('.sha1'))
    return fileAt(path.slice(0, -5), fills).then((bytes) => bytes && hash('sha1', bytes))
  if (existsSync(file)) return statSync(file).isFile() ? readFileSync(file) : undefined
  const answer = fills && !/\/$|\.md5$|prefixes\.txt$/.test(path) && (await fetch(`${CENTRAL}/${path}`))
  if (!answer?.ok) return undefined
  const bytes = Buffer.from(await answer.arrayBuffer())
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, bytes)
  return bytes
}

/** Serves the local repository. @returns its `url`, the paths that it was `asked` for and has `sent`, and `stop` */
export async function startUpstream(fills = false) {
  const [asked, sent] = [[], new Set()]
  const server = createServer(async (request, response) => {
    // `setup` adds the path of a registry.
    const path = decodeURIComponent(request.url.replace(/^\/(maven\/)?/, ''))
    asked.push(path)
    const bytes = path.includes('..') ? undefined : await fileAt(path, fills).catch(() => undefined)
    if (bytes === undefined) return response.writeHead(404).end()
    sent.add(path)
    response.writeHead(200, { 'content-length': bytes.length }).end(bytes)
  })
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  const stop = () => server.close().closeAllConnections()
  return { url: `http://localhost:${server.address().port}`, asked, sent, stop }
}
