// What else decides where Python's tools get their packages, beside the settings that `setup` writes.
import { delimiter, join } from 'node:path'
import { quietly } from '../../model/quietly.js'
import { readIfAny } from '../../runtime/absent.js'
import { readIni } from './ini-text.js'
import type { ToolPlace } from './tool-files.js'

/** The sections of `pip.conf` for commands that fetch packages. */
export const PIP_COMMANDS = ['install', 'download', 'wheel', 'lock'] as const

/** Returns the text of a settings file without a byte order mark. It is empty if the file is missing or cannot be read. */
export function textOf(path: string): string {
  return (quietly(() => readIfAny(path)) ?? '').replace(/^\ufeff/, '')
}

/** @param others such as `the index torch` */
export function mixed(tool: string, place: string, others: readonly string[]): string[] {
  return others.map(
    (each) =>
      `warning: ${place} also has ${each}, so ${tool} may take a package with the name of yours from there. Remove it, and add an upstream to the registry instead`,
  )
}

/** Warns of variables that name another index. They win over all files. */
export function aboutVariables(
  tool: string,
  { env }: ToolPlace,
  registry: string,
  names: readonly string[],
): string[] {
  const isOther = (name: string) => Boolean(env[name]) && !isSameAddress(env[name] ?? '', registry)
  return mixed(tool, 'your environment', names.filter(isOther))
}

/**
 * Warns of other indexes in all files that pip reads.
 * @param written the file that `setup` changes
 */
export function aboutPipFiles({ home, env }: ToolPlace, registry: string, written: string): string[] {
  const system = (env.XDG_CONFIG_DIRS || '/etc/xdg')
    .split(delimiter)
    .map((each) => join(each, 'pip/pip.conf'))
  // pip leaves out the user's files if this variable names one.
  const older = env.PIP_CONFIG_FILE ? [] : [join(home, '.pip/pip.conf')]
  const ofEnvironment = env.VIRTUAL_ENV ? [join(env.VIRTUAL_ENV, 'pip.conf')] : []
  const paths = [
    ...system,
    '/etc/pip.conf',
    '/Library/Application Support/pip/pip.conf',
    ...older,
    ...ofEnvironment,
  ]
  return [...new Set([written, ...paths])].flatMap((path) => {
    const text = textOf(path)
    const has = (sections: readonly string[], key: string) =>
      sections.some((section) => !isSameAddress(readIni(text, [section, key]) || registry, registry))
    // The section of a command wins over `global` in every file, and the file of a virtual environment over the user's.
    const winning = ofEnvironment.includes(path) ? ['global', ...PIP_COMMANDS] : PIP_COMMANDS
    return mixed('pip', path, [
      ...(has(['global', ...PIP_COMMANDS], 'extra-index-url') ? ['extra-index-url'] : []),
      ...(path !== written && has(winning, 'index-url') ? ['another index-url'] : []),
    ])
  })
}

/** Warns of a lock file that was made with another index. @param command renews it */
export function aboutLock(path: string, isStale: (text: string) => boolean, command: string): string[] {
  const text = textOf(path)
  return text !== '' && isStale(text)
    ? [`warning: ${path} was made with another index. Renew it: ${command}`]
    : []
}

export function isSameAddress(one: string, other: string): boolean {
  const plain = (address: string) =>
    address
      .trim()
      .replace(/\/\/[^/@]*@/, '//')
      .replace(/\/+$/, '')
  return plain(one) === plain(other)
}
