// Go itself says which version and which hashes a commit has.
import { join } from 'node:path'
import { differences, downloader } from './hashes.mjs'

const ROOT = 'acme.example/history.git'
const goMod = (folder, more = '') => `module ${join(ROOT, folder)}\n${more}`

/** Each commit with its files, its tags, and the modules that are published from it: the folder, and the end of the path if that differs. */
const HISTORY = [
  { modules: [['']] },
  { tags: ['v2.0.0'] },
  { modules: [['']] },
  { files: { 'go.mod': goMod(''), 'tools/go.mod': goMod('tools') }, modules: [[''], ['tools']] },
  { tags: ['v1.0.9', 'v1.4', 'tools/v0.2.0-rc.1'], modules: [['']] },
  { tags: ['v1.1.0'], modules: [[''], ['tools']] },
  { files: { 'tools/v2/go.mod': goMod('tools/v2') }, tags: ['v1.1.5+build'], modules: [[''], ['tools/v2']] },
  { files: { 'go.mod': goMod('', 'retract v1.1.0\n') }, tags: ['v1.2.0', 'tools/v2.3.0'] },
  { files: { 'go.mod': goMod('v3') }, modules: [['', 'v3'], ['tools/v2']] },
]

/** Publishes commits by their hashes from a partial clone, and asks for them by their hashes. */
export async function publishCommits(newUser) {
  const [author, job] = [await newUser(), await newUser()]
  author.git('init --quiet')
  author.git('config uploadpack.allowFilter true')
  const commits = []
  for (const [at, { files, tags = [], modules = [] }] of HISTORY.entries()) {
    author.put({ ...files, 'number.txt': `${at}`, 'tools/number.txt': `${at}` })
    author.env.GIT_COMMITTER_DATE = `2024-03-1${at}T00:30:00+02:00`
    for (const line of ['add --all', 'commit --quiet --message change']) author.git(line)
    for (const tag of tags) author.git(`tag ${tag}`)
    const hash = author.git('rev-parse HEAD').trim()
    for (const [folder, end = folder] of modules) commits.push({ folder, path: join(ROOT, end), hash })
  }
  job.git(`clone --quiet --filter=blob:none file://${author.project} .`)
  for (const { folder, hash } of commits) await job.market('publish', folder || '.', '--version', hash)

  const direct = await downloader(newUser)
  direct.env.GOPROXY = 'direct'
  direct.git(`config --global url.file://${author.project}.insteadOf https://acme.example/history`)
  const expected = await direct.download(commits.map(({ path, hash }) => `${path}@${hash}`))
  const user = await downloader(newUser)
  const problems = await differences(user, expected)
  if (expected.length !== commits.length) problems.push(`Go has described ${expected.length} commits`)
  for (const { Path, Version, Origin } of expected) {
    if (!/\d{14}/.test(Version)) continue
    for (const hash of [Origin.Hash, Origin.Hash.slice(0, 7)]) {
      const found = JSON.parse(await user.go(`list -m -json ${Path}@${hash}`))
      if (found.Version !== Version)
        problems.push(`${Path}@${hash} is ${found.Version}, and Go says ${Version}`)
    }
  }
  return problems
}
