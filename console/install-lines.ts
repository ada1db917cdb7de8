import { ARCHIVE_MANAGERS, FORMATS, type FormatId } from '../src/format/format.js'
import type { IndexMetadata } from '../src/model/index-metadata.js'
import type { PackageId } from '../src/model/package-id.js'

/** How one adds a package to a project. */
export interface InstallLine {
  readonly tool: string
  readonly command: string
}

/** @param at `@1.2.0`, or empty for the latest version */
const COMMANDS: Record<FormatId, (name: string, at: string) => Record<string, string>> = {
  ggen: (name, at) => ({ 'ggen-market': `add ${name}${at.replace('@', '@=')}` }),
  npm: (name, at) => {
    const add = `add ${name}${at}`
    return { npm: `install ${name}${at}`, pnpm: add, yarn: add, bun: add }
  },
  cargo: (name, at) => ({ cargo: `add ${name}${at} --registry ggen-market` }),
  pypi: (name, at) => ({ pip: `install ${name}${at.replace('@', '==')}` }),
}

/** Returns the command for each tool that can install a version, the usual one first. */
export function installLines(id: PackageId, facts: IndexMetadata, isLatest: boolean): InstallLine[] {
  return [...ARCHIVE_MANAGERS.filter((each) => facts[each] !== undefined), 'ggen' as const]
    .map((format) => COMMANDS[format](FORMATS[format].nativeName(id), isLatest ? '' : `@${id.version}`))
    .flatMap((byTool) => Object.entries(byTool).map(([tool, rest]) => ({ tool, command: `${tool} ${rest}` })))
}
