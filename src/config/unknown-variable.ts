import { nearest } from '../model/nearest.js'
import { SERVER_SETTINGS, variableOf } from './server-settings.js'

const PREFIX = 'GGEN_MARKET_'

/** Variables that only the command line uses, with their meaning. They have no key in the settings file. */
export const COMMAND_VARIABLES = {
  GGEN_MARKET_ENDPOINTS: 'client addresses of the cluster to use, host:port separated by commas',
  GGEN_MARKET_CA:
    'file with the CA certificate of the nodes, to encrypt connections; system: those that this machine trusts',
  GGEN_MARKET_WITNESSES:
    'verifier keys of outside witnesses, separated by commas. What they have not signed in the transparency log is not installed',
  GGEN_MARKET_WITNESSES_MIN: 'how many of GGEN_MARKET_WITNESSES must have signed; default: 1',
  GGEN_MARKET_HOME:
    'folder for your keys, your own ggen-market.toml, the registry on this machine, and packages installed with --global',
  GGEN_MARKET_KEY: 'key id or PEM file to sign with, if there is no --key',
  GGEN_MARKET_SOURCE_TOKEN: 'token for the registry that `import registry` reads',
  GGEN_MARKET_PASSPHRASE:
    'passphrase of your encrypted keys, for programs; in a terminal, commands ask for it',
  GGEN_MARKET_PASSWORD:
    'new password for `access password`, for programs; in a terminal, the command asks for it',
  GGEN_MARKET_TOKEN: 'token to use instead of your login, for CI jobs and other programs',
  GGEN_MARKET_ID_TOKEN: 'OIDC ID token of a CI job, as GitLab makes it',
  GGEN_MARKET_DEBUG: 'set to 1 to print a stack trace with each error',
  GGEN_MARKET_BUILD: 'name of the build that a node runs, shown in its log and by /readyz',
} as const

/** Those whose values nobody may see. */
export const SECRET_VARIABLES: readonly string[] = [
  'GGEN_MARKET_PASSPHRASE',
  'GGEN_MARKET_PASSWORD',
  'GGEN_MARKET_TOKEN',
  'GGEN_MARKET_SOURCE_TOKEN',
  'GGEN_MARKET_ID_TOKEN',
]

export interface UnknownVariable {
  readonly name: string
  /** The most similar known variable. */
  readonly nearest: string | undefined
}

/**
 * Returns unknown variables with our prefix. They only cause a warning and no error, because an orchestrator may have set them: Kubernetes
 * names variables after services.
 */
export function unknownVariables(
  env: Readonly<Record<string, string | undefined>>,
): readonly UnknownVariable[] {
  // Of equally similar names the first counts, and those of the command line are set by hand most often.
  const known = [...Object.keys(COMMAND_VARIABLES), ...Object.keys(SERVER_SETTINGS).map(variableOf)]
  const asKeys = new Map(known.map((name) => [asKey(name), name]))
  return Object.keys(env)
    .filter((name) => name.startsWith(PREFIX) && !known.includes(name))
    .sort()
    .map((name) => {
      const near = nearest(name.slice(PREFIX.length), [...asKeys.keys()])
      return { name, nearest: near === undefined ? undefined : asKeys.get(near) }
    })
}

/** `GGEN_MARKET_RAFT_TICK_MS` → `RAFT.TICK_MS`. So {@link nearest} can tell the section from the key. */
function asKey(name: string): string {
  return name.slice(PREFIX.length).replace('_', '.')
}
