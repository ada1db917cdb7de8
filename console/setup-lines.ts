import { parseAccessScope } from '../src/access/access-scope.js'
import { includesRole } from '../src/access/role.js'
import type { ShownRole } from '../src/client/calls/access-answers.js'
import { cargoConfig } from '../src/formats/cargo/gateway/login-page.js'
import { FORMATS, managerOf } from '../src/model/format.js'

/** Stands for the token in `tokenLines`. No address has it. */
export const TOKEN = '<token>'

export function namespacesOf(roles: readonly ShownRole[]): string[] {
  return roles.flatMap(({ scope }) => parseAccessScope(scope).namespace ?? [])
}

/** Returns those namespaces that npm knows as scopes, such as `@acme`. */
export function npmScopes(namespaces: readonly string[]): string[] {
  return [...new Set(namespaces)]
    .filter((namespace) => FORMATS[managerOf({ namespace })].hasScopes)
    .map((each) => `@${each}`)
}

/**
 * Returns, for each tool, the commands that point it at the registry with a token.
 * @param scopes only these come from the registry. None: all packages
 */
export function tokenLines(
  url: string,
  scopes: readonly string[],
  hasToken: boolean,
): Record<string, string[]> {
  const registry = `${url}/npm/`
  const ifToken = (line: string) => (hasToken ? [line] : [])
  const keys = scopes.length === 0 ? ['registry'] : scopes.map((scope) => `${scope}:registry`)
  const npm = [
    ...keys.map((key) => `npm config set --location=project ${key}=${registry}`),
    ...ifToken(`npm config set ${registry.replace(/^https?:/, '')}:_authToken=${TOKEN}`),
  ]
  const install = `npm install --global ${url}/cli.tgz`
  const login = [install, ...ifToken(`echo ${TOKEN} | ggen-market login ${url} --token`)]
  const flags = scopes.length === 0 ? [''] : scopes.map((scope) => ` --scope ${scope}`)
  const setup = (tool: string) => [
    ...login,
    ...flags.map((flag) => `ggen-market setup ${tool} ${url}${flag}`),
  ]
  // Cargo refuses a file that has the table twice.
  const unlessSet = `grep -qsF ${url}/cargo/ .cargo/config.toml ||`
  const cargo = [
    `mkdir -p .cargo\n${unlessSet} cat >> .cargo/config.toml <<'END'\n${cargoConfig(`${url}/cargo`)}\nEND`,
    ...ifToken(`echo ${TOKEN} | cargo login --registry ggen-market`),
  ]
  const own = hasToken ? login : [install, `export GGEN_MARKET_ENDPOINTS=${url}`]
  return { npm, pnpm: setup('pnpm'), yarn: setup('yarn'), bun: setup('bun'), cargo, 'ggen-market': own }
}

/** Returns, for each tool, the commands that lead somebody with these roles to their first package. npm is first. */
export function setupLines(url: string, roles: readonly ShownRole[]): Record<string, string[]> {
  const writing = roles.filter(({ role }) => includesRole(role, 'publisher'))
  const scopes = npmScopes(namespacesOf([...writing, ...roles]))
  const [scope, ...more] = scopes
  const registry = `${url}/npm/`
  const last = (publish: string, install: string) => (writing.length > 0 ? publish : `${install} NAME`)
  // A publish names the registry too: a package outside these scopes would go to the public one.
  const npm = (tool: string, install: string) => [
    `npm login --registry=${registry}${scope === undefined ? '' : ` --scope=${scope}`}`,
    ...more.map((each) => `npm config set ${each}:registry=${registry}`),
    `${tool} ${last('publish', install)}${scope === undefined || writing.length > 0 ? ` --registry=${registry}` : ''}`,
  ]
  const login = [`npm install --global ${url}/cli.tgz`, `ggen-market login ${url}`]
  const flags = scope === undefined ? [''] : scopes.map((each) => ` --scope ${each}`)
  const setup = (tool: string) => [...login, ...flags.map((flag) => `ggen-market setup ${tool}${flag}`)]
  return {
    npm: npm('npm', 'install'),
    pnpm: npm('pnpm', 'add'),
    yarn: [...setup('yarn'), `yarn ${last('npm publish', 'add')}`],
    bun: [
      ...setup('bun'),
      `bun ${last('publish', 'add')}${writing.length > 0 ? ` --registry=${registry}` : ''}`,
    ],
    cargo: [...login, 'ggen-market setup cargo', `cargo ${last('publish', 'add')} --registry ggen-market`],
    pip: [...login, 'ggen-market setup pip', 'pip install NAME'],
    uv: [...login, 'ggen-market setup uv', `uv ${last('publish --index ggen-market', 'add')}`],
    poetry: [...login, 'ggen-market setup poetry', `poetry ${last('publish -r ggen-market', 'add')}`],
    twine: [...login, 'ggen-market setup twine', 'twine upload -r ggen-market dist/*'],
    'ggen-market': [...login, `ggen-market ${last('publish', 'add')}`],
  }
}
