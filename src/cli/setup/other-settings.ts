// What else decides where a tool gets its packages, beside the settings that `setup` writes.
import { readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { quietly } from '../../model/quietly.js'
import { looksLikeToken } from '../../trust/token-text.js'
import { decodeSettings } from './settings-text.js'

/** A setting that names another registry, or another token. */
export interface OtherSetting {
  /** A file, or {@link ENVIRONMENT}. */
  readonly place: string
  /** Such as `extra-index-url`, or `the index torch`. */
  readonly name: string
  /**
   * - `wins`: the tool asks that registry instead.
   * - `adds`: it asks both, and may take a package with a private name from the other.
   * - `scope`: one scope of npm comes from there.
   * - `publish`: the tool publishes there.
   * - `token`: the tool sends that token, and not the one of `setup`.
   */
  readonly effect: 'wins' | 'adds' | 'scope' | 'publish' | 'token'
  /** Such as `@icons`, if the setting is about one. */
  readonly scope?: string
}

/** A lock file with the addresses of another registry. */
export interface StaleLock {
  readonly path: string
  /** The command that renews it. */
  readonly command: string
}

export const ENVIRONMENT = 'your environment'

/** Returns the text of a settings file without a byte order mark. It is empty if the file is missing or cannot be read. */
export function textOf(path: string): string {
  const saved = quietly(() => decodeSettings(readFileSync(path)))
  return (saved?.text ?? '').replace(/^\ufeff/, '')
}

export function isSameAddress(one: string, other: string): boolean {
  return plainAddress(one) === plainAddress(other)
}

/** Leaves out a user and a password, and slashes at the end. */
export function plainAddress(address: string): string {
  return address
    .trim()
    .replace(/\/\/[^/]*@/, '//')
    .replace(/\/+$/, '')
}

/**
 * Returns the settings whose value is another address than the registry's.
 * @param values of one place, by their names
 */
export function namingOthers(
  registry: string,
  place: string,
  effect: OtherSetting['effect'],
  values: Readonly<Record<string, unknown>>,
): OtherSetting[] {
  const isOther = (value: unknown) =>
    typeof value === 'string' && value !== '' && !isSameAddress(value, registry)
  return Object.entries(values)
    .filter(([, value]) => [value].flat().some(isOther))
    .map(([name]) => ({ place, name, effect }))
}

export function variablesOf(
  env: Readonly<Record<string, string | undefined>>,
  ...names: string[]
): Record<string, string | undefined> {
  return Object.fromEntries(names.map((name) => [name, env[name]]))
}

/**
 * Returns why an address must not change: the tool would send a password that is not tied to an address, and is no token of ours.
 * @param passwords by where they are
 */
export function passwordConflict(
  tool: string,
  passwords: Readonly<Record<string, unknown>>,
  help: string,
): string | undefined {
  const [holder] = Object.entries(passwords).find(([, each]) => each && !looksLikeToken(String(each))) ?? []
  if (holder === undefined) return undefined
  return `${tool} would send the password of the old registry to this one: ${holder}. ${help}`
}

/** Returns the variables with a password that the tool sends here in place of its token. */
export function otherTokens(variables: Readonly<Record<string, string | undefined>>): OtherSetting[] {
  return Object.entries(variables)
    .filter(([, value]) => value && !looksLikeToken(value))
    .map(([name]) => ({ place: ENVIRONMENT, name, effect: 'token' }))
}

/** Returns the folders from one up to another that holds it, without the latter. */
export function foldersBelow(top: string, from: string): string[] {
  const folders: string[] = []
  for (let folder = from; folder !== top && folder !== dirname(folder); folder = dirname(folder))
    folders.push(folder)
  return folders
}
