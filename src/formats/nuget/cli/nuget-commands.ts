import { basename } from 'node:path'
import type { FormatCommands, FormatPublisher } from '../../../cli/format-commands.js'
import { publishFiles } from '../../../cli/packages/publish-files.js'
import { readVersionFile, type VersionFile } from '../../../cli/packages/version-file.js'
import { readNupkg } from '../archive/nupkg.js'
import { NUPKG } from '../model/nuget-format.js'
import { DOTNET_SETUP } from './dotnet-files.js'
import { NUGET_LOCK } from './nuget-lock.js'

const NUGET_PUBLISHER: FormatPublisher = {
  async publish(context, paths, options) {
    if ('to' in options || !paths.every((path) => path.endsWith(NUPKG))) return false
    const files: VersionFile[] = []
    for (const path of paths) files.push(await readPackage(path))
    await publishFiles(context, files, options)
    return true
  },
}

/** Its name here comes from its manifest, whatever the file is called. */
async function readPackage(path: string): Promise<VersionFile> {
  let name = basename(path)
  const file = await readVersionFile(path, name, async (stored) => {
    const inspected = await readNupkg(stored)
    name = inspected.name
    return inspected
  })
  return { ...file, name }
}

export const NUGET_COMMANDS: FormatCommands = {
  publisher: NUGET_PUBLISHER,
  setup: DOTNET_SETUP,
  locks: NUGET_LOCK,
  source: {
    open: async (base, token) => (await import('./nuget-source.js')).openNugetSource(base, token),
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
