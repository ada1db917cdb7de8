import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { ciScripts } from './ci-scripts.js'

const REGISTRY = 'https://packages.example.org/maven/'

// Plugins such as sbt-ci-release set `publishTo` in each project. That wins over `ThisBuild`, but not over the user's settings.
test("the script for sbt sets the target of every project in the user's settings", () => {
  const home = mkdtempSync(join(tmpdir(), 'ggen-sbt-job-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  const project = join(home, 'project')
  mkdirSync(project)
  const { sbt: script = '' } = ciScripts('https://packages.example.org')
  const env = { PATH: process.env.PATH, HOME: home, GGEN_MARKET_TOKEN: 'secret' }
  execFileSync('sh', ['-euc', script], { cwd: project, env })
  expect(readdirSync(project)).toEqual([])
  expect(readFileSync(join(home, '.sbt/1.0/ggen-market.sbt'), 'utf8')).toBe(
    `publishTo := Some("ggen-market" at "${REGISTRY}")\n`,
  )
})
