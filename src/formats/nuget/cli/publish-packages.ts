import { basename } from 'node:path'
import type { FormatPublisher } from '../../../cli/format-commands.js'
import { publishFiles } from '../../../cli/packages/publish-files.js'
import { readVersionFile, type VersionFile } from '../../../cli/packages/version-file.js'
import { MarketplaceError } from '../../../model/error.js'
import { readNupkg } from '../archive/nupkg.js'
import { NUPKG } from '../model/nuget-format.js'

const FOR_DEBUGGING = 'for debugging, use <DebugType>embedded</DebugType>'

export const NUGET_PUBLISHER: FormatPublisher = {
  async publish(context, paths, options) {
    const symbols = paths.filter(isSymbolPackage)
    const packages = paths.filter((path) => !isSymbolPackage(path))
    if ('to' in options || !packages.every((path) => path.endsWith(NUPKG))) return false
    if (packages.length === 0)
      throw new MarketplaceError({
        reason: 'INVALID_ARGUMENT',
        field: 'PATH',
        message: 'the registry takes no symbol packages',
        help: FOR_DEBUGGING,
      })
    for (const path of symbols)
      context.output.note(`warning: the symbol package ${basename(path)} is left out; ${FOR_DEBUGGING}`)
    const files: VersionFile[] = []
    for (const path of packages) files.push(await readPackage(path))
    await publishFiles(context, files, options)
    return true
  },
}

/** One of the older kind has the id and the version of its package, so it would take the place of that. */
function isSymbolPackage(path: string): boolean {
  return path.endsWith('.snupkg') || path.endsWith(`.symbols${NUPKG}`)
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
