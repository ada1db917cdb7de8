import type { FormatCommands } from '../../../cli/format-commands.js'
import { GO_SETUP } from './go-files.js'
import { GO_SUM } from './go-sum.js'
import { GO_PUBLISHER } from './publish-module.js'

export const GO_COMMANDS: FormatCommands = {
  publisher: GO_PUBLISHER,
  setup: GO_SETUP,
  locks: GO_SUM,
  // No proxy lists its modules, so none can list those of a mirror.
  source: {
    open: async (base, token) => (await import('./go-source.js')).openGoSource(base, token),
    openListed: async (server, files) => (await import('./go-source.js')).openListedGoSource(server, files),
    publicNames: [],
  },
}
