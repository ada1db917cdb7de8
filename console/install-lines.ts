import { ARCHIVE_MANAGERS, FORMATS, type FormatId, formatOf } from '../src/format/format.js'
import type { IndexMetadata } from '../src/model/index-metadata.js'
import { hasFiles } from '../src/model/name-prefix.js'
import type { PackageId } from '../src/model/package-id.js'
import { pypiCommands, pypiSetupLines } from './release/pypi-lines.js'

/** How one adds a package to a project. */
export interface InstallLine {
  readonly tool: string
  readonly command: string
}

/** @param at `@1.2.0`, or empty for the latest version */
const COMMANDS: Record<FormatId, (name: string, at: string, url: string) => Record<string, string>> = {
  ggen: (name, at) => ({ 'ggen-market': `add ${name}${at.replace('@', '@=')}` }),
  npm: (name, at) => {
    const add = `add ${name}${at}`
    return { npm: `install ${name}${at}`, pnpm: add, yarn: add, bun: add }
  },
  cargo: (name, at) => ({ cargo: `add ${name}${at} --registry ggen-market` }),
  pypi: pypiCommands,
}

/** Returns the command for each tool that can install a version, the usual one first. @param url of the gateway */
export function installLines(
  id: PackageId,
  facts: IndexMetadata,
  isLatest: boolean,
  url: string,
): InstallLine[] {
  const formats = hasFiles(id)
    ? [formatOf(id)]
    : [...ARCHIVE_MANAGERS.filter((each) => facts[each] !== undefined), 'ggen' as const]
  return formats
    .map((format) => COMMANDS[format](FORMATS[format].nativeName(id), isLatest ? '' : `@${id.version}`, url))
    .flatMap((byTool) => Object.entries(byTool).map(([tool, rest]) => ({ tool, command: `${tool} ${rest}` })))
}

/** Returns the command that points a tool at the registry. */
export function setupLine(tool: string, url: string): string {
  if (tool === 'ggen-market') return `export GGEN_MARKET_ENDPOINTS=${url}`
  return pypiSetupLines(url, undefined)[tool]?.[0] ?? `ggen-market setup ${tool} ${url}`
}
