import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { MANIFEST_NAMES } from '../../../archive/manifest.js'
import type { FormatPublisher } from '../../../cli/format-commands.js'
import { publishFiles } from '../../../cli/packages/publish-files.js'
import { MarketplaceError } from '../../../model/error.js'
import { type DistributionFile, distributionsAt, readDistribution, wheelsFirst } from './distribution-file.js'

export const PYPI_PUBLISHER: FormatPublisher = {
  async publish(context, paths, options) {
    const isOther = (options.manifest ?? options.plugin) !== undefined && paths.length === 1
    const distributions = isOther ? [] : await findDistributions(paths)
    if (distributions.length === 0) return false
    const files: DistributionFile[] = []
    for (const path of distributions) files.push(await readDistribution(path))
    await publishFiles(context, wheelsFirst(files), options)
    return true
  },
}

/** Returns the wheels and source archives to publish; none if the one path is another package. @throws INVALID_ARGUMENT */
export async function findDistributions(paths: readonly string[]): Promise<string[]> {
  const all = new Set<string>()
  for (const path of paths) {
    const found = await distributionsAt(path)
    if (found.length === 0 && paths.length > 1)
      throw refused(
        `${path} ${existsSync(path) ? 'is no wheel or source archive' : 'does not exist'}`,
        'name only wheels and source archives, or one other package',
      )
    const has = (name: string) => existsSync(join(path, name))
    if (has('pyproject.toml') && !MANIFEST_NAMES.some(has))
      throw refused(
        `${path} is a Python project, which must be built first`,
        'run `uv build` or `python -m build`, and then `ggen-market publish dist`',
      )
    for (const each of found) all.add(each)
  }
  return [...all]
}

function refused(message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field: 'PATH', message, help })
}
