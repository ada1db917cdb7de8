// What a new user is shown first. `ggen-market help --all` has the rest.

/** It fits 24 lines of 80 characters. */
export const FIRST_HELP = `Usage: ggen-market [options] [command]

Run a registry:
  start       Run a registry on this machine, without any settings
  upstream    Cache public packages, such as those of npmjs.org
  cluster     Add machines, take backups, and see how the nodes are
  doctor      Check a machine, its node and the cluster

Set up a team:
  namespace   Give a team its names in every format
  invite      Print a link that gives a person an account
  access      Grant roles, and read the audit log
  token       Make tokens for CI jobs
  policy      Set rules, and purge old versions

Use it:
  login       Log in at a registry
  setup       Point npm, cargo, pip, docker or another tool at it
  publish     Publish a package, or upload files
  search      Search for packages

One command: ggen-market help COMMAND      All: ggen-market help --all
`

/** Commands that people expect at the top, and where they are. */
export const COMMANDS_ELSEWHERE: ReadonlyMap<string, string> = new Map([
  ['backup', 'cluster backup'],
  ['restore', 'cluster restore'],
  ['status', 'cluster status'],
  ['quota', 'cluster quota'],
  ['usage', 'cluster usage'],
  ['retention', 'policy retention'],
  ['cleanup', 'policy cleanup'],
  ['grant', 'access grant'],
  ['restrict', 'access restrict'],
  ['reserve', 'upstream reserve'],
  ['install', 'add'],
  ['upload', 'publish'],
])
