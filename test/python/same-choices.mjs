// pip and uv must choose the same files from us as from pypiserver: if we host them, and if pypiserver is our upstream.
import { hash } from 'node:crypto'
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { startPypiserver } from '../../.build/bench/python-peers.js'
import { headersOf, indexOf, missingAt, startRegistry } from './registry.mjs'

/** pypiserver does not tell `Requires-Python`, so these are versions that all releases allow. */
export const TARGETS = [
  { python: '3.11', uv: 'x86_64-manylinux_2_28', pip: 'manylinux2014_x86_64' },
  { python: '3.10', uv: 'x86_64-pc-windows-msvc', pip: 'win_amd64' },
  { python: '3.10', uv: 'aarch64-apple-darwin', pip: 'macosx_14_0_arm64' },
  { python: '3.13', uv: 'aarch64-manylinux_2_28', pip: 'manylinux2014_aarch64' },
]
const PIP_CHOICES = fileURLToPath(new URL('./pip-choices.py', import.meta.url))
const READ_BY_TWINE = `
import contextlib, sys
from twine.exceptions import InvalidDistribution
from twine.package import PackageFile
for path in sys.argv[1:]:
    with contextlib.suppress(InvalidDistribution): print(PackageFile.from_filename(path, None).filename)
`

/** @param check takes a title, and a function that returns problems */
export async function compareWithPeer(hosted, paths, targets, check) {
  const files = paths.map((path) => ({
    ...releaseIn(basename(path)),
    path,
    name: basename(path),
    bytes: readFileSync(path),
  }))
  const folder = join(hosted.cluster.folder, 'pypiserver')
  mkdirSync(folder)
  for (const path of paths) copyFileSync(path, join(folder, basename(path)))
  const [peer, proxied] = await Promise.all([startPypiserver(folder), startRegistry(1)])
  try {
    await proxied.market('upstream', 'add', 'peer', `${peer.simple}/`, '--pypi', '--private-network')
    await check(`${paths.length} distributions are uploaded`, () => uploadAll(hosted, files))
    const lists = requirementLists(files)
    const choicesAt = (name, index) => choices(hosted.newUser(name), index, lists, targets)
    const expected = await choicesAt('peer', `${peer.simple}/`)
    for (const [route, { gateways, token }] of Object.entries({ hosted, proxied })) {
      const gateway = gateways.at(-1)
      await check(`${route}: the same ${expected.size} choices as from pypiserver`, async () => {
        const found = await choicesAt(route, indexOf(gateway, token))
        const only = (where, own, other) =>
          [...own].filter((line) => !other.has(line)).map((line) => `${where}: ${line}`)
        return [...only('only from pypiserver', expected, found), ...only('only from us', found, expected)]
      })
      await check(`${route}: each file has its bytes`, () => missingAt(gateway, token, files))
    }
  } finally {
    await Promise.all([peer.stop(), proxied.cluster.close()])
  }
}

/** twine uploads each file that it can read. It refuses old metadata before it asks any index, so those files are sent as a plain form. */
async function uploadAll({ gateways: [gateway], token, newUser, setUp }, files) {
  const user = newUser('uploader')
  await setUp(user, 'twine', gateway)
  const readable = (await user.run('python', '-c', READ_BY_TWINE, ...files.map(({ path }) => path))).match(
    /.+/g,
  )
  await user.run('twine', 'upload', '-r', 'ggen-market', '--disable-progress-bar', ...readable)
  console.log(`    ${readable.length} by twine, and ${files.length - readable.length} that twine cannot read`)
  const problems = []
  for (const { project, version, name, bytes } of files.filter(({ path }) => !readable.includes(path))) {
    const body = new FormData()
    const fields = { ':action': 'file_upload', protocol_version: '1', name: project, version }
    for (const field of Object.entries(fields)) body.append(...field)
    body.append('sha256_digest', hash('sha256', bytes, 'hex'))
    body.append('content', new Blob([bytes]), name)
    const answer = await fetch(`${gateway}/pypi/`, { method: 'POST', headers: headersOf(token), body })
    const text = await answer.text()
    if (!answer.ok) problems.push(`${name}: ${answer.status} ${text}`)
  }
  return problems
}

function releaseIn(file) {
  const [, name, version] = /^(.+?)-(\d[^-]*)(?:-.*\.whl|\.tar\.gz|\.zip)$/.exec(file)
  return { project: name.toLowerCase().replace(/[-_.]+/g, '-'), version }
}

/** Returns lists with each project at most once: first the bare names, then every release pinned. */
function requirementLists(files) {
  const pins = new Map(files.map(({ project }) => [project, new Set([project])]))
  for (const { project, version } of files) pins.get(project).add(`${project}==${version}`)
  const lists = []
  for (const own of pins.values())
    for (const [at, pin] of [...own].entries()) lists[at] = [...(lists[at] ?? []), pin]
  return lists
}

/** Returns a line for each file that a tool chooses for a target, with its name and hash. */
async function choices(user, index, lists, targets) {
  const lines = new Set()
  for (const target of targets) {
    const add = (tool, found) => {
      if (found.length === 0) throw new Error(`${tool} chose nothing for ${target.pip}`)
      for (const line of found) lines.add(`${tool} for ${target.python} on ${target.pip}, ${line}`)
    }
    const pip = [
      '--index-url',
      index,
      '--no-deps',
      '--python-version',
      target.python,
      '--platform',
      target.pip,
    ]
    const chosen = (await user.run('python', PIP_CHOICES, ...pip, ...lists.flat())).match(/.+/g) ?? []
    add('pip', chosen)

    // Of each project, the last pin that leads to a wheel.
    const wheels = new Map(
      [...chosen.join('\n').matchAll(/^(.+)==(\S+): \S+\.whl /gm)].map((found) => found.slice(1)),
    )
    const downloads = join(user.project, 'downloads')
    await user.run(
      'pip',
      'download',
      ...pip,
      '--dest',
      downloads,
      ...[...wheels].map((pin) => pin.join('==')),
    )
    add(
      'pip download',
      readdirSync(downloads).map(
        (name) => `${name} ${hash('sha256', readFileSync(join(downloads, name)), 'hex')}`,
      ),
    )
    rmSync(downloads, { recursive: true })

    const uv = [
      '--default-index',
      index,
      '--no-deps',
      '--python-version',
      target.python,
      '--python-platform',
      target.uv,
    ]
    for (const [at, list] of lists.entries()) {
      const [path] = user.write('.', [{ name: 'requirements.in', bytes: list.join('\n') }])
      const lock = await user.run('uv', 'pip', 'compile', ...uv, '--format', 'pylock.toml', path)
      const found = [...lock.matchAll(/url = "[^"]*\/([^"/]+)".*?sha256 = "(\w+)"/g)]
      add(
        'uv',
        found.map(([, name, sha256]) => `list ${at}: ${decodeURIComponent(name)} ${sha256}`),
      )
    }
  }
  return lines
}
