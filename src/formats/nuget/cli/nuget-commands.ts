import type { FormatCommands } from '../../../cli/format-commands.js'
import { DOTNET_SETUP } from './dotnet-files.js'
import { NUGET_LOCK } from './nuget-lock.js'
import { NUGET_PUBLISHER } from './publish-packages.js'

export const NUGET_COMMANDS: FormatCommands = {
  publisher: NUGET_PUBLISHER,
  setup: DOTNET_SETUP,
  locks: NUGET_LOCK,
  source: {
    open: async (base, token) => (await import('./nuget-source.js')).openNugetSource(base, token),
    openListed: async (server, files) =>
      (await import('./nuget-source.js')).openListedNugetSource(server, files),
    publicNames: [
      'newtonsoft.json',
      'system.memory',
      'system.buffers',
      'system.text.json',
      'microsoft.netcore.platforms',
      'microsoft.net.test.sdk',
      'microsoft.extensions.logging.abstractions',
      'microsoft.extensions.primitives',
    ],
  },
}
