// Runs schemathesis against the OpenAPI document of a private registry: node test/fuzz/schemathesis.mjs [EXAMPLES]. Needs python3.
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { startCluster } from '../upstream/claimed-cluster.mjs'

const VERSION = '4.32.5'
const venv = fileURLToPath(new URL(`../../.build/schemathesis-${VERSION}`, import.meta.url))
const program = join(venv, 'bin/schemathesis')
if (!existsSync(program)) {
  execFileSync('python3', ['-m', 'venv', venv], { stdio: 'inherit' })
  const install = ['install', '--quiet', '--disable-pip-version-check', `schemathesis==${VERSION}`]
  execFileSync(join(venv, 'bin/pip'), install, { stdio: 'inherit' })
}

const { cluster, market, gateways } = await startCluster(1)
try {
  await market('access', 'mode', 'private')
  const { token } = JSON.parse(await market('token', 'create', 'fuzz', '--role', 'publisher', '--json'))
  const folder = join(cluster.folder, 'web')
  mkdirSync(folder)
  writeFileSync(join(folder, 'package.json'), '{"name":"@acme/web","version":"1.0.0"}')
  await market('publish', folder)
  // A made-up index would let each request wait for it, and end with 503.
  writeFileSync(
    join(folder, 'schemathesis.toml'),
    `[parameters]\n"header.Registry-Min-Index" = "1"\n[checks.not_a_server_error]\nexpected-statuses = ["2xx", "3xx", "4xx"]\n`,
  )
  const { status } = spawnSync(
    program,
    [
      'run',
      `${gateways[0]}/api/openapi.json`,
      '--header',
      `Authorization: Bearer ${token}`,
      '--checks',
      'not_a_server_error,response_schema_conformance,content_type_conformance',
      '--max-examples',
      process.argv[2] ?? '100',
      '--phases',
      'fuzzing',
      '--seed',
      process.env.FUZZ_SEED ?? '1',
    ],
    { cwd: folder, stdio: 'inherit' },
  )
  const { ok } = await fetch(`${gateways[0]}/npm/-/ping`)
  process.exitCode = status === 0 && ok ? 0 : 1
} finally {
  await cluster.close()
}
