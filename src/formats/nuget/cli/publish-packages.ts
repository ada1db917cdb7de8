import { basename } from 'node:path'
import type { CommandContext } from '../../../cli/command-context.js'
import type { FormatPublisher } from '../../../cli/format-commands.js'
import { publishFiles } from '../../../cli/packages/publish-files.js'
import { readVersionFile, type VersionFile } from '../../../cli/packages/version-file.js'
import { undefinedOn } from '../../../model/error.js'
import type { PackageMetadata } from '../../../model/metadata.js'
import { formatPackageId, type PackageId } from '../../../model/package-id.js'
import { type InspectedNupkg, readNupkg } from '../archive/nupkg.js'
import { ENDINGS, NUPKG } from '../model/nuget-format.js'

type PackageFile = VersionFile & InspectedNupkg

export const NUGET_PUBLISHER: FormatPublisher = {
  async publish(context, paths, options) {
    if ('to' in options || !paths.every((path) => ENDINGS.some((each) => path.endsWith(each)))) return false
    const all: PackageFile[] = []
    for (const path of paths) all.push(await readPackage(path))
    const packages = all.filter(({ ending }) => ending === NUPKG)

    // A node takes symbols only after their package. Rules for publishes evaluate each file, so they come with the metadata of that.
    const symbols: VersionFile[] = []
    for (const file of all.filter(({ ending }) => ending !== NUPKG)) {
      if (file.warning !== undefined) context.output.note(`warning: ${file.name}: ${file.warning}`)
      const { id } = file.metadata
      let metadata = packages.find((each) => isSameId(each.metadata.id, id))?.metadata
      if (metadata === undefined && options.dryRun !== true) {
        await context.findKey(options.key, id)
        metadata = await publishedMetadata(context, id)
      }
      symbols.push(metadata === undefined ? file : { ...file, metadata, readme: undefined })
    }
    await publishFiles(context, [...packages, ...symbols], options)
    return true
  },
}

function isSameId(one: PackageId, other: PackageId): boolean {
  return formatPackageId(one).toLowerCase() === formatPackageId(other).toLowerCase()
}

async function publishedMetadata(
  context: CommandContext,
  id: PackageId,
): Promise<PackageMetadata | undefined> {
  const found = await context.withClient((client) =>
    client.get(id).catch(undefinedOn('PACKAGE_NOT_FOUND', 'VERSION_NOT_FOUND')),
  )
  return found?.version.metadata
}

/** Its name here comes from its manifest. Only the ending of the path counts. */
async function readPackage(path: string): Promise<PackageFile> {
  let inspected: InspectedNupkg | undefined
  const { content } = await readVersionFile(path, basename(path), async (stored) => {
    inspected = await readNupkg(stored, basename(path))
    return inspected
  })
  return { ...(inspected as InspectedNupkg), content }
}
