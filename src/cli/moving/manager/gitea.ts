// The API of Gitea. The packages of one owner and one type count as a repository.
import { entryOf, type Table, textOf } from '../../../archive/plain-value.js'
import { FILE_FORMATS } from '../../../model/file-formats.js'
import { timeOf } from '../source.js'
import type { SourceServer } from '../source-server.js'
import {
  answersAnonymous,
  hashesIn,
  type ListedFile,
  type OpenManager,
  type RemoteAccount,
  type RemoteRepository,
  type RemoteSettings,
  type Rights,
  requiredText,
  sizeOf,
  tablesIn,
  unexpected,
} from './manager.js'

const API = '/api/v1'
/** The most that Gitea gives by default. */
const PAGE_ENTRIES = 50
const FORMATS: Readonly<Record<string, string>> = { generic: 'file', container: 'oci' }
const TOOL_PATHS: Readonly<Record<string, string>> = { pypi: '/simple', nuget: '/index.json' }

type PathOf = (name: string, version: string, file: string) => string

/** Where the files of each type are. */
const PATHS: Readonly<Record<string, PathOf>> = {
  npm: (name, version, file) => `${name}/-/${version}/${file}`,
  cargo: (name, version) => `api/v1/crates/${name}/${version}/download`,
  pypi: (name, version, file) => `files/${name}/${version}/${file}`,
  nuget: (name, version, file) => `package/${name}/${version}/${file}`,
  go: (name, version, file) => FILE_FORMATS.go.downloadPath(name, version, file).slice(1),
  generic: (name, version, file) => `${name}/${version}/${file}`,
  maven(name, version, file) {
    const [group = '', artifact = ''] = name.split(':')
    return `${group.replaceAll('.', '/')}/${artifact}/${version}/${file}`
  },
}

export const openGitea: OpenManager = (server) => ({
  settings: () => readSettings(server),
  files: (repository) => listFiles(server, repository),
})

/** A server may give shorter pages than it is asked for, so only an empty one is the end. */
async function* pages(server: SourceServer, path: string, query = ''): AsyncIterable<Table[]> {
  const url = server.base + API + path
  let before = ''
  for (let page = 1; ; page++) {
    const entries = tablesIn(
      await server.json(`${API}${path}?page=${page}&limit=${PAGE_ENTRIES}${query}`),
      url,
    )
    if (entries.length === 0) return
    if (JSON.stringify(entries) === before) throw unexpected(url, 'has the same page again and again')
    before = JSON.stringify(entries)
    yield entries
  }
}

async function listOf(server: SourceServer, path: string): Promise<Table[]> {
  const all: Table[] = []
  for await (const page of pages(server, path)) all.push(...page)
  return all
}

async function readSettings(server: SourceServer): Promise<RemoteSettings> {
  const users = await listOf(server, '/admin/users')
  const organizations = await listOf(server, '/admin/orgs')
  const accounts: RemoteAccount[] = users
    .filter((each) => entryOf(each, 'prohibit_login') !== true)
    .map((each) => ({ name: loginOf(server, each), isAdmin: entryOf(each, 'is_admin') === true, roles: [] }))
  const admins = accounts.filter(({ isAdmin }) => isAdmin).map(({ name }) => name)
  const repositories: RemoteRepository[] = []
  for (const owner of [...users, ...organizations]) {
    const name = loginOf(server, owner)
    const types = new Set<string>()
    for await (const page of pages(server, `/packages/${name}`))
      for (const each of page) types.add(requiredText(each, 'type', server.base))
    if (types.size === 0) continue
    const members = users.includes(owner)
      ? [name]
      : (await listOf(server, `/orgs/${name}/members`)).map((each) => loginOf(server, each))
    const writers = [...new Set([...admins, ...members])]
    const visibility = textOf(owner, 'visibility')
    const rights: Rights = {
      // A server can ask everybody to sign in, also for public owners.
      isReadByAnonymous:
        visibility === 'public' && (await answersAnonymous(server, `${API}/packages/${name}`)),
      readers: visibility === 'private' ? writers : accounts.map((each) => each.name),
      writers,
    }
    for (const type of [...types].sort()) repositories.push(repositoryOf(server, name, type, rights))
  }
  const warnings =
    organizations.length > 0 ? ['teams are left out: each member of an organization counts as a writer'] : []
  return { repositories, accounts, warnings }
}

function loginOf({ base }: SourceServer, owner: Table): string {
  return textOf(owner, 'login') ?? requiredText(owner, 'name', base)
}

function repositoryOf({ base }: SourceServer, owner: string, type: string, rights: Rights): RemoteRepository {
  const format = FORMATS[type] ?? type
  const url = `${base}/api/packages/${owner}/${type}`
  return {
    ...rights,
    name: `${owner}/${type}`,
    kind: 'hosted',
    format,
    toolUrl: url + (TOOL_PATHS[format] ?? ''),
    filesUrl: url,
    urls: [url],
    images: format === 'oci' ? { registry: new URL(base).origin, alsoAt: [] } : undefined,
  }
}

async function* listFiles(server: SourceServer, repository: RemoteRepository): AsyncIterable<ListedFile> {
  const [owner = '', type = ''] = repository.name.split('/')
  for await (const page of pages(server, `/packages/${owner}`, `&type=${type}`))
    for (const files of await Promise.all(page.map((each) => filesOf(server, owner, type, each))))
      yield* files
}

async function filesOf(
  server: SourceServer,
  owner: string,
  type: string,
  entry: Table,
): Promise<ListedFile[]> {
  const name = requiredText(entry, 'name', server.base)
  const version = requiredText(entry, 'version', server.base)
  // A manifest without a tag comes with the index that names it.
  if (type === 'container' && version.startsWith('sha256:')) return []
  const path = `${API}/packages/${owner}/${type}/${encodeURIComponent(name)}/${encodeURIComponent(version)}/files`
  const files = tablesIn(await server.json(path), server.base + path)
  return files.flatMap((file) => {
    const fileName = requiredText(file, 'name', server.base + path)
    if (type === 'container' && fileName !== 'manifest.json') return []
    return {
      path: PATHS[type]?.(name, version, fileName) ?? `${owner.toLowerCase()}/${name}/manifests/${version}`,
      // Older releases spell it with a capital.
      sizeBytes: sizeOf(entryOf(file, 'size') ?? entryOf(file, 'Size')),
      hashes: hashesIn(file),
      modifiedAtMs: timeOf(entryOf(entry, 'created_at')),
    }
  })
}
