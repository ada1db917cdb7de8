import type { Command } from 'commander'
import { FILE_PUBLISHER } from '../formats/file/cli/upload-files.js'
import { PYPI_PUBLISHER } from '../formats/pypi/cli/publish-distributions.js'
import type { FileFormatId } from '../model/file-formats.js'
import type { CommandContext } from './command-context.js'
import type { PublishOptions } from './packages/publish.js'

/** How `ggen-market publish` takes the files of a format. */
export interface FormatPublisher {
  /** Adds the options that only this format has. */
  addOptions?(command: Command): void
  /** @param paths absolute @returns false if they are not of this format, and nothing was done */
  publish(context: CommandContext, paths: readonly string[], options: PublishOptions): Promise<boolean>
}

/** If several would take the same paths, the last one does. */
export const PUBLISHERS: Readonly<Record<FileFormatId, FormatPublisher>> = {
  pypi: PYPI_PUBLISHER,
  file: FILE_PUBLISHER,
  // Its build tools deploy over HTTP.
  maven: { publish: async () => false },
}
