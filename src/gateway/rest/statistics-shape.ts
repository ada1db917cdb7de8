import type { RegistryStatsAnswer } from '../../interface/registry.js'
import { count, list, object, optional, text } from './schema.js'

export const statsShape = object('Stats', 'Counts of the registry or of one package.', {
  packages: count('Packages.'),
  versions: count('Versions, with yanked ones.'),
  downloads: count('Downloads in total.'),
  days: list(
    'The newest first, at most 90.',
    object('DayStats', 'A day.', {
      date: text('In UTC.', { format: 'date' }),
      downloads: count('On that day.'),
    }),
  ),
  images: optional(
    object('ImageStats', 'Own images and charts, if the registry has any.', {
      repositories: count('Repositories.'),
      tags: count('Tags.'),
      pulls: count('Pulls in total.'),
    }),
  ),
  versionDownloads: list(
    'Of one package, the highest version first.',
    object('VersionStats', 'A version.', { version: text('Semver.'), downloads: count('In total.') }),
  ),
})

export function formatStats({ index, historyId, ...stats }: RegistryStatsAnswer) {
  return { index, historyId, body: { ...stats, images: stats.images } }
}
