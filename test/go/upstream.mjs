// A filled module cache is the upstream. Its folder of downloads has the layout of a proxy, with the checksum database.
import { once } from 'node:events'
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { CACHE, GoUser } from './go-user.mjs'

/** Programs from public modules. The first one is built. The second has over 200 dependencies. */
export const PROGRAM = { module: 'mvdan.cc/sh/v3', command: 'cmd/shfmt', version: 'v3.12.0' }
const LARGE_PROGRAM = 'github.com/golangci/golangci-lint/v2@v2.12.0'
const MODULES = join(CACHE, 'modules')
const DOWNLOADS = join(MODULES, 'cache/download')

/** Returns a user who has the network and the settings of this machine, and downloads into the cache. */
export function fillingUser(name) {
  return new GoUser(join(CACHE, 'users', name), {
    ...process.env,
    GOMODCACHE: MODULES,
    GOFLAGS: '-modcacherw -trimpath',
  })
}

/** Runs a step that needs the network once, and keeps its result. */
export async function filled(name, fill) {
  const path = join(CACHE, `${name}.json`)
  if (!existsSync(path)) writeFileSync(path, JSON.stringify(await fill(fillingUser(name))))
  return JSON.parse(readFileSync(path, 'utf8'))
}

export function fillProgram() {
  return filled('program', async (user) => {
    user.env.GOBIN = user.project
    return user.go(`install ${PROGRAM.module}/${PROGRAM.command}@${PROGRAM.version}`)
  })
}

/** Returns real modules that have a go.mod, with their folders. The checksum database has confirmed their hashes. */
export function realModules(count) {
  return filled(`modules-${count}`, async (user) => {
    const [{ Dir }] = await user.download([LARGE_PROGRAM])
    const lines = readFileSync(join(Dir, 'go.sum'), 'utf8').matchAll(/^(\S+) (v[^\s/]+) /gm)
    const versions = Array.from(lines, ([, path, version]) => `${path}@${version}`)
    const found = await user.download(versions.slice(0, 2 * count))
    return found.filter((each) => each.Dir && existsSync(join(each.Dir, 'go.mod'))).slice(0, count)
  })
}

function fileAt(path) {
  const file = join(DOWNLOADS, path)
  return statSync(file, { throwIfNoEntry: false })?.isFile() ? readFileSync(file) : undefined
}

/** The database has a tile in every width, and a module cache only in those that were needed. */
function narrowedTile(path) {
  const [, tile, width] = /^(.+)\.p\/(\d+)$/.exec(path) ?? []
  for (let wider = Number(width); wider <= 256; wider++) {
    const bytes = fileAt(wider === 256 ? tile : `${tile}.p/${wider}`)
    if (bytes !== undefined) return bytes.subarray(0, width * 32)
  }
}

/** @returns its `url`, the paths that it was `asked` for, and `stop` */
export async function startUpstream() {
  const asked = []
  const server = createServer((request, response) => {
    const path = decodeURIComponent(request.url)
    asked.push(path)
    // A proxy says so if it serves the checksum database. Go's module cache has no such file.
    if (path.endsWith('/supported')) return response.end()
    const bytes = path.includes('..') ? undefined : (fileAt(path) ?? narrowedTile(path))
    response.writeHead(bytes === undefined ? 404 : 200).end(bytes)
  })
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  return {
    url: `http://localhost:${server.address().port}`,
    asked,
    stop: () => server.close().closeAllConnections(),
  }
}
