import { hash } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'

/**
 * Serves a Maven repository from memory. A file has the right `.sha1`, unless `files` has another.
 * @param files the content of each path
 * @param absentStatus the answer for any other path
 * @returns its `url`, and the paths that it was `asked` for
 */
export async function serveFiles(files, absentStatus = 404) {
  const asked = []
  const contentAt = (path) => {
    if (files.has(path)) return files.get(path)
    const checked = files.get(path.replace(/\.sha1$/, ''))
    return checked === undefined ? undefined : hash('sha1', checked)
  }
  const server = createServer((request, response) => {
    const path = decodeURIComponent(request.url.slice(1))
    asked.push(path)
    const content = contentAt(path)
    if (content === undefined) return response.writeHead(absentStatus).end()
    response.writeHead(200, { 'content-length': Buffer.byteLength(content) }).end(content)
  })
  // An idle connection stays open, so that no request meets one that is just closing.
  server.keepAliveTimeout = 0
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  return { url: `http://127.0.0.1:${server.address().port}`, asked }
}

/** @param name `GROUP:ARTIFACT` @param folders the folder of a snapshot, if any */
export function metadataPathOf(name, ...folders) {
  const [groupId, artifactId] = name.split(':')
  return [...groupId.split('.'), artifactId, ...folders, 'maven-metadata.xml'].join('/')
}

/** Returns the `maven-metadata.xml` of an artifact. @param versions the oldest first */
export function metadataOf(name, versions) {
  const [groupId, artifactId] = name.split(':')
  const release = versions.findLast((each) => !each.endsWith('-SNAPSHOT'))
  return `<metadata><groupId>${groupId}</groupId><artifactId>${artifactId}</artifactId><versioning>
<latest>${versions.at(-1)}</latest>${release ? `<release>${release}</release>` : ''}
<versions>${versions.map((each) => `<version>${each}</version>`).join('')}</versions>
<lastUpdated>20200101000000</lastUpdated></versioning></metadata>`
}
