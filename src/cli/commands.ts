import type { Command } from 'commander'
import type { AddCommand } from './add-command.js'

/** A command as the list in the help shows it. Its own file is loaded only if the command line names it, so that every command starts fast. */
export interface ListedCommand {
  readonly summary: string
  readonly load: (programFor: (args: readonly string[]) => Promise<Command>) => Promise<AddCommand>
}

/** The commands by their heading in the help, in its order. */
export const COMMANDS: Readonly<Record<string, Readonly<Record<string, ListedCommand>>>> = {
  'Run a registry:': {
    start: {
      summary: 'Run a registry on this machine, without any settings',
      load: async () => (await import('./start/start-command.js')).startCommand,
    },
    systemd: {
      summary: 'Print a systemd unit that keeps the registry running',
      load: async () => (await import('./start/systemd-command.js')).systemdCommand,
    },
    plugin: {
      summary: 'Manage the plugins that all nodes run',
      load: async () => (await import('./access/plugin-command.js')).pluginCommand,
    },
    serve: {
      summary: 'Run a node of a cluster',
      load: async () => (await import('./serve.js')).serveCommand,
    },
    gateway: {
      summary: 'Serve npm, cargo and the HTTP API in front of a cluster',
      load: async () => (await import('./gateway.js')).gatewayCommand,
    },
    cluster: {
      summary: 'Manage the nodes of a cluster',
      load: async () => (await import('./cluster/cluster-command.js')).clusterCommand,
    },
    migrate: {
      summary: 'Move a registry to another cluster or store',
      load: async () => (await import('./moving/migrate.js')).migrateCommand,
    },
    doctor: {
      summary: 'Check a machine, its node and the cluster',
      load: async () => (await import('./doctor/doctor-command.js')).doctorCommand,
    },
    upstream: {
      summary: 'Proxy and cache packages of upstream registries',
      load: async () => (await import('./upstream/upstream-command.js')).upstreamCommand,
    },
  },
  'Manage people:': {
    invite: {
      summary: 'Print a link that gives a person an account',
      load: async () => (await import('./people/invite-command.js')).inviteCommand,
    },
    namespace: {
      summary: 'Give a team its names in every format',
      load: async () => (await import('./people/namespace-command.js')).namespaceCommand,
    },
    team: {
      summary: 'Manage teams, whose roles hold for their members',
      load: async () => (await import('./people/team-command.js')).teamCommand,
    },
    sso: {
      summary: 'Let a company sign in, with teams from its groups',
      load: async () => (await import('./people/sso-command.js')).ssoCommand,
    },
    access: {
      summary: 'Manage who can do what in a cluster',
      load: async () => (await import('./access/access-command.js')).accessCommand,
    },
  },
  'Log in:': {
    login: {
      summary: 'Use your key or a token at this registry',
      load: async () => (await import('./access/login.js')).loginCommand,
    },
    logout: {
      summary: 'Log out of this registry',
      load: async () => (await import('./access/login.js')).logoutCommand,
    },
    whoami: {
      summary: 'Show who you are to this registry, and what you can do',
      load: async () => (await import('./access/login.js')).whoamiCommand,
    },
    token: {
      summary: 'Manage tokens, for CI jobs and other programs',
      load: async () => (await import('./access/token-command.js')).tokenCommand,
    },
  },
  'Use npm, cargo or pip:': {
    setup: {
      summary: 'Point npm, cargo, pip, docker or another tool at a registry',
      load: async () => (await import('./setup/setup-command.js')).setupCommand,
    },
  },
  'Publish packages:': {
    publish: {
      summary: 'Publish a package',
      load: async () => (await import('./packages/publish.js')).publishCommand,
    },
    promote: {
      summary: 'Publish a version of another registry here',
      load: async () => (await import('./packages/promote.js')).promoteCommand,
    },
    yank: {
      summary: 'Withdraw a version',
      load: async () => (await import('./packages/yank.js')).yankCommand,
    },
    unyank: {
      summary: 'Make a yanked version available again',
      load: async () => (await import('./packages/unyank.js')).unyankCommand,
    },
    deprecate: {
      summary: 'Warn those who install a version',
      load: async () => (await import('./packages/deprecate.js')).deprecateCommand,
    },
    tag: {
      summary: 'Set or remove a tag, such as next',
      load: async () => (await import('./packages/tag.js')).tagCommand,
    },
    delete: {
      summary: 'Delete a tag or a repository of images',
      load: async () => (await import('./packages/delete-command.js')).deleteCommand,
    },
    takedown: {
      summary: 'Remove the files of a version for good',
      load: async () => (await import('./packages/takedown.js')).takedownCommand,
    },
    owner: {
      summary: 'Manage who can publish and change a package',
      load: async () => (await import('./packages/owner.js')).ownerCommand,
    },
    policy: {
      summary: 'Set rules for a namespace',
      load: async () => (await import('./access/policy-command.js')).policyCommand,
    },
    keys: {
      summary: 'Manage your signing keys',
      load: async () => (await import('./keys.js')).keysCommand,
    },
    import: {
      summary: 'Publish many packages at once',
      load: async () => (await import('./packages/import-command.js')).importCommand,
    },
    webhook: {
      summary: 'Manage webhooks, which send changes to other programs over HTTP',
      load: async () => (await import('./access/webhook-command.js')).webhookCommand,
    },
  },
  'Find and install packages:': {
    search: {
      summary: 'Search for packages',
      load: async () => (await import('./packages/search.js')).searchCommand,
    },
    info: {
      summary: 'Show details of a package',
      load: async () => (await import('./packages/info.js')).infoCommand,
    },
    trending: {
      summary: 'List the most downloaded packages',
      load: async () => (await import('./packages/trending.js')).trendingCommand,
    },
    add: {
      summary: 'Install packages into this project',
      load: async () => (await import('./install/add.js')).addCommand,
    },
    download: {
      summary: 'Download plain files',
      load: async () => (await import('../formats/file/cli/download-command.js')).downloadCommand,
    },
    list: {
      summary: 'List installed packages',
      load: async () => (await import('./install/list.js')).listCommand,
    },
    outdated: {
      summary: 'Show packages that have a newer version',
      load: async () => (await import('./install/outdated.js')).outdatedCommand,
    },
    audit: {
      summary: 'Find known vulnerabilities in the packages of this project',
      load: async () => (await import('./audit/audit-command.js')).auditCommand,
    },
    affected: {
      summary: 'List what an advisory affects, and who downloaded it',
      load: async () => (await import('./inventory/affected-command.js')).affectedCommand,
    },
    scan: {
      summary: 'Make SBOMs for the images that lack one',
      load: async () => (await import('./inventory/scan-command.js')).scanCommand,
    },
    log: {
      summary: 'Check the transparency log',
      load: async () => (await import('./log/log-command.js')).logCommand,
    },
    update: {
      summary: 'Update packages to newer versions',
      load: async () => (await import('./install/update.js')).updateCommand,
    },
    remove: {
      summary: 'Remove packages from this project',
      load: async () => (await import('./install/remove.js')).removeCommand,
    },
    resolve: {
      summary: 'Show which versions `add` would choose',
      load: async () => (await import('./install/resolve.js')).resolveCommand,
    },
  },
  'Other commands:': {
    config: {
      summary: 'Show all settings',
      load: async () => (await import('./config.js')).configCommand,
    },
    completion: {
      summary: 'Print a script for Tab completion in bash, zsh or fish',
      load: async (programFor) => (await import('./help/completion.js')).completionCommand(programFor),
    },
    help: {
      summary: 'Show help for a command',
      load: async () => (await import('./help/help-command.js')).helpCommand,
    },
  },
}
