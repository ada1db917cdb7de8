// Fetches real wheels and source archives into a cache outside the project, and prints their paths.
// Usage: node test/python/real-distributions.mjs [FOLDER]
import { hash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** Each project with its versions, as the names of their files spell them. */
const PINNED = `
  six 0.9.0 1.5.2 1.10.0 1.16.0; requests 0.2.0 0.14.2 2.0.0 2.7.0 2.32.3; Jinja2 2.0 2.7.3 2.8 3.1.4
  MarkupSafe 0.9 0.23 2.1.5 3.0.2; PyYAML 3.10 3.11 6.0.2; simplejson 1.9.2 2.0.9 3.19.3
  zope.interface 3.4.1 4.1.3 7.1.1; zope.event 3.4.0 5.0; python-dateutil 1.5 2.4.2 2.9.0.post0
  ruamel.yaml 0.10.12 0.18.6; ruamel.yaml.clib 0.2.8; backports.ssl_match_hostname 3.4.0.2
  pytz 2013.9 2024.2; setuptools 0.9.8 18.5 75.3.0; pip 0.2 1.5.6 24.3.1; wheel 0.24.0 0.44.0
  Flask 0.1 0.10.1 3.0.3; Werkzeug 0.3.1 3.0.6; itsdangerous 0.24 2.2.0; click 1.0 8.1.7
  Flask-SQLAlchemy 0.9 2.5.1; SQLAlchemy 0.4.8 2.0.0b1; Django 1.8; docutils 0.12 0.21.2
  Pygments 0.10 2.18.0; nose 1.3.7; mock 0.5.0 1.0.1; py 1.4.20 1.11.0; pytest 2.0.0 8.0.0rc1
  attrs 15.0.0 24.2.0 25.3.0; idna 0.2 3.10; certifi 14.05.14 2015.04.28 2024.8.30; urllib3 2.2.3
  charset-normalizer 3.4.0; chardet 1.0.1 5.2.0; typing_extensions 3.6.2 4.12.2 4.15.0; packaging 14.0 24.2
  cffi 0.8.6 1.17.1; pycparser 2.10 2.22; bcrypt 4.2.0; psutil 2.1.3 6.1.0; msgpack-python 0.1.9 0.4.6
  orjson 3.10.11; pydantic 2.9.2; pydantic_core 2.23.4; annotated-types 0.7.0; httpx 0.27.2; black 19.10b0 24.10.0
  poetry-core 1.9.1; flit_core 3.10.1; hatchling 1.27.0; pdm-backend 2.4.3; tomli 2.0.2; colorama 0.2.4 0.4.6
  BeautifulSoup 3.2.1; beautifulsoup4 4.3.2 4.12.3; Unidecode 0.04.1 0.04.18; python-memcached 1.53
  Markdown 2.0; Paste 1.7.2; PasteDeploy 1.3.3; WebOb 0.9.8; Mako 0.2.2; decorator 3.4.0; argparse 1.1 1.4.0
  ply 3.4; pyparsing 1.5.7 2.0.3; html5lib 0.999 1.0b8; webencodings 0.5.1; enum34 1.0.4; futures 2.2.0
  pep8 0.6.1; 2to3 1.0; jaraco.classes 3.4.0; types-requests 2.32.0.20241016; opentelemetry-instrumentation 0.48b0
  celery 5.4.0; fsspec 2024.10.0; tzdata 2024.2; pywin32-ctypes 0.2.3; PyGObject 3.50.0; paramiko 1.7.4 3.5.0
  antlerinator 1!3.0.1
`
const FILE_BYTES_MAX = 15_000_000
/** Of each release, the first file that matches each of these. */
const KINDS = [
  /\.tar\.gz$/,
  /\.zip$/,
  /-none-any\.whl$/,
  /-(?:cp311-cp311|abi3)-manylinux.*x86_64\.whl$/,
  /-win_amd64\.whl$/,
  /-macosx.*\.whl$/,
]

const folded = (text) => text.toLowerCase().replace(/[-_.]+/g, '-')

async function get(url, headers) {
  const response = await fetch(url, { headers })
  if (!response.ok) throw new Error(`${url} answered ${response.status}`)
  return response
}

async function fetchProject(folder, [project, ...versions]) {
  const index = (process.env.PIP_INDEX_URL ?? 'https://pypi.org/simple').replace(/\/$/, '')
  const page = await get(`${index}/${folded(project)}/`, { accept: 'application/vnd.pypi.simple.v1+json' })
  const files = (await page.json()).files.filter(({ size = 0 }) => size < FILE_BYTES_MAX)
  files.sort((a, b) => (a.filename < b.filename ? -1 : 1))
  const names = []
  for (const version of versions) {
    const own = files.filter(({ filename }) => {
      const rest = filename.slice(project.length + 1)
      return rest.endsWith('.whl')
        ? rest.startsWith(`${version}-`)
        : rest.replace(/\.(tar\.gz|zip)$/, '') === version
    })
    const chosen = KINDS.flatMap((kind) => own.find(({ filename }) => kind.test(filename)) ?? [])
    if (chosen.length === 0) console.error(`the index has no file of ${project} ${version}`)
    for (const { filename, url, hashes } of chosen) {
      const path = join(folder, filename)
      names.push(filename)
      if (existsSync(path)) continue
      const bytes = new Uint8Array(await (await get(new URL(url, page.url))).arrayBuffer())
      if (hash('sha256', bytes, 'hex') !== hashes.sha256)
        throw new Error(`${filename} has another hash than its index says`)
      await writeFile(`${path}.${process.pid}`, bytes)
      await rename(`${path}.${process.pid}`, path)
    }
  }
  return names
}

/** Returns the paths of the files. Once the folder is filled, it needs no network. */
export async function realDistributions(folder = join(tmpdir(), 'ggen-real-distributions')) {
  const list = join(folder, `.list-${hash('sha256', PINNED + KINDS, 'hex').slice(0, 16)}`)
  if (!existsSync(list)) {
    await mkdir(folder, { recursive: true })
    const projects = PINNED.trim()
      .split(/[;\n]/)
      .map((line) => line.trim().split(' '))
    const [names, queue] = [[], projects.values()]
    const work = async () => {
      for (const project of queue) names.push(...(await fetchProject(folder, project)))
    }
    await Promise.all([work(), work(), work(), work()])
    await writeFile(list, names.sort().join('\n'))
  }
  return (await readFile(list, 'utf8')).split('\n').map((name) => join(folder, name))
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  console.log((await realDistributions(process.argv[2])).join('\n'))
