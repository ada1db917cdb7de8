import { accessSync, constants, existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { homedir, userInfo } from 'node:os'
import { dirname, isAbsolute, join, resolve } from 'node:path'
import { MarketplaceError, unlessRefused } from '../model/error.js'
import { quietly } from '../model/quietly.js'
import { quoted } from '../model/quoted.js'
import { mistypedPart } from '../model/unseen-character.js'

const WHAT_TO_SET = 'set GGEN_MARKET_HOME to a folder that you can write to'

type Environment = Readonly<Record<string, string | undefined>>

/**
 * Returns the user's folder for keys and settings: `GGEN_MARKET_HOME`, else `ggen-market` in the XDG configuration folder.
 * @throws CONFIG_INVALID if the account has no home folder and no variable names another folder
 */
export function userFolder(env: Environment): string {
  return named(env) ?? join(absolute(env.XDG_CONFIG_HOME) ?? join(home(), '.config'), 'ggen-market')
}

/** Returns the path of the user's settings file, which may not exist. Returns undefined if the user has no folder. */
export function userConfigFile(env: Environment): string | undefined {
  const folder = unlessRefused(() => userFolder(env))
  return folder && join(folder, 'ggen-market.toml')
}

/** Returns the folder that `--global` installs into. @throws as {@link userFolder} */
export function globalFolder(env: Environment): string {
  return named(env) ?? join(home(), '.ggen')
}

/** Returns the folder of the registry on this machine, which commands use if no cluster is configured. @throws as {@link userFolder} */
export function registryFolder(env: Environment): string {
  return join(globalFolder(env), 'registry')
}

/**
 * Checks that a folder of the user can be written to. In containers, the home folder is often missing or read-only.
 * @throws CONFIG_INVALID
 */
export function refuseUnwritable(folder: string): void {
  let found = folder
  while (!existsSync(found) && dirname(found) !== found) found = dirname(found)
  try {
    accessSync(found, constants.W_OK)
  } catch (cause) {
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field: 'GGEN_MARKET_HOME',
      message: `cannot write to ${folder}: ${(cause as NodeJS.ErrnoException).code} at ${found}`,
      help: WHAT_TO_SET,
      cause,
    })
  }
}

/**
 * Refuses a new folder whose name starts with a quote, `~` or a variable, or contains an invisible character. It comes from a file of variables that no
 * shell expanded, or that Windows saved with its own line ends. Private keys would end up in the project.
 * @throws CONFIG_INVALID
 */
export function refuseMistyped({ GGEN_MARKET_HOME: folder = '' }: Environment): void {
  const what = mistypedPart(folder)
  if (what === undefined || existsSync(folder)) return
  throw new MarketplaceError({
    reason: 'CONFIG_INVALID',
    field: 'GGEN_MARKET_HOME',
    message: `GGEN_MARKET_HOME is ${quoted(folder)}, which contains ${what} and does not exist`,
    help: 'write the full path without quotes; if the name is correct, create the folder first',
  })
}

/**
 * Writes a `.gitignore` that keeps a folder out of commits and packages, because the user may have placed it in a project. The folder
 * must exist.
 */
export async function hideFromPackages(folder: string): Promise<void> {
  // The file may already exist. Everything else works without it.
  await writeFile(join(folder, '.gitignore'), '*\n', { flag: 'wx' }).catch(() => {})
}

/** Returns GGEN_MARKET_HOME as an absolute path, relative to the working folder. An empty variable counts as unset. */
function named({ GGEN_MARKET_HOME: folder = '' }: Environment): string | undefined {
  return folder.trim() === '' ? undefined : resolve(folder)
}

/** Ignores relative paths, as XDG demands: they would put private keys into the working folder of a command. */
function absolute(path: string | undefined): string | undefined {
  return path !== undefined && isAbsolute(path) ? path : undefined
}

/**
 * Returns the home folder from the environment, else from the system's list of accounts, which may lack this account.
 * @throws CONFIG_INVALID
 */
export function home(): string {
  // `userInfo` throws if the system has no account for this user id.
  const found = quietly(() => absolute(homedir())) ?? quietly(() => absolute(userInfo().homedir))
  if (found !== undefined) return found
  throw noHome()
}

export function noHome(): MarketplaceError {
  return new MarketplaceError({
    reason: 'CONFIG_INVALID',
    field: 'GGEN_MARKET_HOME',
    message: 'this account has no home folder for keys, settings and packages',
    help: WHAT_TO_SET,
  })
}
