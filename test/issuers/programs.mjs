// Keycloak from its Maven artifact, and Hydra from its Go module. Both stay outside the project between runs.
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'

const KEYCLOAK = '26.5.6'
const HYDRA = 'v2.3.0'
/** Hydra's own go.mod has this replacement, and Go ignores those of dependencies. */
const POP = 'github.com/gobuffalo/pop/v6=github.com/ory/pop/v6@v6.2.1-0.20241121111754-e5dfc0f3344b'
const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'ggen-marketplace/programs')

/** @param commands lines of the shell, which run in the new folder */
function installed(name, commands) {
  const folder = join(CACHE, name)
  if (existsSync(join(folder, '.installed'))) return folder
  console.error(`— installing ${name}`)
  mkdirSync(folder, { recursive: true })
  execFileSync('sh', ['-ec', commands.join('\n')], { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] })
  writeFileSync(join(folder, '.installed'), '')
  return folder
}

export function keycloakProgram() {
  const folder = installed(`keycloak-${KEYCLOAK}`, [
    `mvn --quiet dependency:copy -Dartifact=org.keycloak:keycloak-quarkus-dist:${KEYCLOAK}:tar.gz -DoutputDirectory=.`,
    'tar --extract --strip-components=1 --file keycloak-*.tar.gz',
    'rm keycloak-*.tar.gz',
  ])
  return join(folder, 'bin/kc.sh')
}

export function hydraProgram() {
  const folder = installed(`hydra-${HYDRA}`, [
    'rm -f go.mod go.sum',
    'go mod init issuer',
    `go mod edit -replace ${POP}`,
    `go get -tool github.com/ory/hydra/v2@${HYDRA}`,
    'go build -tags sqlite,json1 -o hydra github.com/ory/hydra/v2',
  ])
  return join(folder, 'hydra')
}
