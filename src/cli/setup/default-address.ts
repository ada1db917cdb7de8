import { isLoopback } from '../../model/address.js'
import type { CommandContext } from '../command-context.js'
import { readSetting } from './settings-file.js'
import type { Tool, ToolFiles } from './tool-files.js'

/** The gateway of `make cluster`. A cluster does not tell its clients the address of its gateway. */
export const URL_DEFAULT = 'http://localhost:7701'

/** An address as `setup` writes it. The group is the address of the gateway. */
const WRITTEN = /^(?:sparse\+)?(https?:\/\/[\w.:/[\]~%-]+)\/(?:npm|cargo\/index)\/?$/

/**
 * Returns a warning if the default address is probably not the one that the user means. Call it before the files change.
 * The address in the project is only suggested: a cloned repository must not choose who gets a token.
 */
export async function warningAboutDefault(
  context: CommandContext,
  tool: Tool,
  scope: string | undefined,
  { project: [file], registry }: ToolFiles,
): Promise<string | undefined> {
  const command = (url: string) => `ggen-market setup ${tool} ${url}${scope ? ` --scope ${scope}` : ''}`
  const begin = `no address was given, so ${tool} uses ${URL_DEFAULT}`
  const at = file?.settings.find(({ value }) => value === registry)?.at
  const [, before] = WRITTEN.exec((file && at && (await readSetting(file, at))) ?? '') ?? []
  if (before !== undefined && before !== URL_DEFAULT)
    return `${begin} instead of ${before}. To go back, run: ${command(before)}`
  const endpoints = context.hasCluster ? context.endpoints() : []
  if (endpoints.length === 0 || endpoints.some(isLoopback)) return undefined
  return `${begin}, but the cluster is at ${endpoints.join(', ')}. Name its gateway: ${command('URL')}`
}
