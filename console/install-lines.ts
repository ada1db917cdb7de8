import { FORMAT_TOOLS, toolsOf } from '../src/client/file-formats.js'
import { installTexts } from '../src/client/format-tools.js'
import type { ArchiveManager } from '../src/model/format.js'
import { ARCHIVE_MANAGERS, FORMATS } from '../src/model/format.js'
import type { IndexMetadata } from '../src/model/index-metadata.js'
import { withoutPrefix } from '../src/model/name-prefix.js'
import type { PackageId } from '../src/model/package-id.js'

/** How one adds a package to a project. */
export interface InstallLine {
  readonly tool: string
  readonly command: string
}

/** @param at `@1.2.0`, or empty for the latest version */
const COMMANDS: Record<'ggen' | ArchiveManager, (name: string, at: string) => Record<string, string>> = {
  ggen: (name, at) => ({ 'ggen-market': `add ${name}${at.replace('@', '@=')}` }),
  npm: (name, at) => {
    const add = `add ${name}${at}`
    return { npm: `install ${name}${at}`, pnpm: add, yarn: add, bun: add }
  },
  cargo: (name, at) => ({ cargo: `add ${name}${at} --registry ggen-market` }),
}

/** Returns the command for each tool that can install a version, the usual one first. @param url of the gateway */
export function installLines(
  id: PackageId,
  facts: IndexMetadata,
  isLatest: boolean,
  url: string,
): InstallLine[] {
  const tools = toolsOf(id)
  if (tools !== undefined) {
    const texts = installTexts(tools, { name: withoutPrefix(id.name), version: id.version, isLatest }, url)
    return Object.entries(texts).map(([tool, command]) => ({ tool, command }))
  }
  const at = isLatest ? '' : `@${id.version}`
  const formats = [...ARCHIVE_MANAGERS.filter((each) => facts[each] !== undefined), 'ggen' as const]
  const byTool = formats.map((format) => COMMANDS[format](FORMATS[format].nativeName(id), at))
  return byTool.flatMap((each) =>
    Object.entries(each).map(([tool, rest]) => ({ tool, command: `${tool} ${rest}` })),
  )
}

/** Returns the command that points a tool at the registry. */
export function setupLine(tool: string, url: string): string {
  if (tool === 'ggen-market') return `export GGEN_MARKET_ENDPOINTS=${url}`
  const [lines] = Object.values(FORMAT_TOOLS)
    .map(({ setupLines }) => setupLines(url, undefined)[tool])
    .filter(Boolean)
  return lines?.[0] ?? `ggen-market setup ${tool} ${url}`
}
