// Whole moves into private clusters of real processes, with only loopback. Needs npm, Go, a JDK, and `dotnet` and `gitea` or the variables DOTNET and GITEA.
//
//   node test/moving/leave.mjs         the parts `projects` and `gitea`
//   node test/moving/leave.mjs many    measures a move of 100,000 files
import { parseArgs } from 'node:util'
import { exitWithVerdict } from '../upstream/checks.mjs'
import { runWithLoopbackOnly } from '../upstream/loopback-only.mjs'
import { moveFromGitea } from './from-gitea.mjs'
import { moveManyFiles } from './many-files.mjs'
import { fetchTools, moveProjects } from './old-projects.mjs'

const PARTS = { projects: moveProjects, gitea: moveFromGitea, many: moveManyFiles }
// `--isolated` is for the second start of this program, inside the network namespace.
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { isolated: { type: 'boolean' } },
})
const wanted = positionals.length > 0 ? positionals : ['projects', 'gitea']
if (!wanted.every((part) => part in PARTS)) throw new Error(`the parts are ${Object.keys(PARTS).join(', ')}`)
if (!values.isolated) {
  if (wanted.includes('projects')) await fetchTools()
  process.exit(runWithLoopbackOnly('--isolated'))
}
// What was started ends with this process.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))
for (const part of wanted) await PARTS[part]()
exitWithVerdict()
