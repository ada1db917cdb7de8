import { type AccessChange, readAccessChange } from '../../src/access/access-change.js'
import type { RepositoryCalls } from '../../src/client/delete-repository.js'
import type { DeprecatedVersion } from '../../src/client/deprecation-range.js'
import { MarketplaceError } from '../../src/model/error.js'
import type { KeyId } from '../../src/model/metadata.js'
import type { OwnerScope } from '../../src/model/owner-scope.js'
import type { PackageRef } from '../../src/model/package-id.js'
import { shellWord } from '../../src/model/quoted.js'
import { canonicalScope } from '../../src/model/typed-namespace.js'
import type { ImageChange } from '../../src/trust/image-change.js'
import type { PackageChange } from '../../src/trust/package-change.js'
import type { Change } from '../../src/trust/signed-form.js'

const DAY_MS = 24 * 3_600_000

/** The values of a form, by the names of its fields. Fields of one name are joined by line breaks. */
export type Typed = Readonly<Record<string, string | undefined>>

/** What a form can do with the key of the browser. */
export interface Signing {
  readonly nowMs: number
  /** @param proof what is sent beside the signed text, which is public */
  change(change: AccessChange, proof?: Readonly<Record<string, string>>): Promise<void>
  /** Makes a token, which the page shows once the form is sent. Returns its public key in hex. */
  newToken(): Promise<string>
  setPassword(typed: Typed): Promise<void>
  /** Makes the secret of a webhook, which the page shows once the form is sent. */
  newSecret(): Uint8Array
  /** Says how far a long change is. */
  progress(text: string): void
  /** Says what is wrong although the change is made. It stays on the page. */
  warn(text: string): void
  /** Returns what keeps people from signing in. @throws Refusal if the issuer calls itself by another address */
  tryIssuer(issuer: string, privateNetwork: boolean): Promise<readonly string[]>
  readonly packages: PackageCalls
}

/** Calls about packages that are no changes to access. */
export interface PackageCalls {
  versionsOf(ref: PackageRef): Promise<readonly DeprecatedVersion[]>
  changeVersion(change: Pick<Change, 'action' | 'id' | 'text'>): Promise<unknown>
  changePackage(change: PackageChange): Promise<unknown>
  changeImage(change: ImageChange): Promise<unknown>
  imageTags(repository: string): ReturnType<RepositoryCalls['tags']>
  imageManifests(repository: string): ReturnType<RepositoryCalls['manifests']>
  /** @throws Refusal if no imported advisory has this id */
  checkAdvisory(id: string): Promise<unknown>
  removeOwner(scope: OwnerScope, keyId: KeyId): Promise<unknown>
  pingWebhook(name: string): Promise<unknown>
}

/** A change that can be made on a page. */
export interface Form {
  /** Returns the arguments of the `ggen-market` commands that do the same. It never throws: fields may be empty or half typed. */
  commands(typed: Typed): readonly (readonly string[])[]
  /** @throws MarketplaceError if the registry would refuse what was typed, or Refusal if it does */
  send(typed: Typed, signing: Signing): Promise<void>
  /** For a change that removes its own page: the page that opens instead, without a slash at the start. */
  readonly nextPage?: string
}

/** Signs a change to access. @param given its signed arguments; undefined ones are left out */
export function sign(
  signing: Signing,
  action: string,
  given: Readonly<Record<string, unknown>>,
): Promise<void> {
  const values = Object.entries(given).filter(([, value]) => value !== undefined)
  return signing.change(readAccessChange(action, Object.fromEntries(values)))
}

/** A form that adds something does not show what it would replace. Its field `taken` lists the names in use. @throws NAME_TAKEN */
export function refuseTaken(name: string | undefined, taken: string | undefined, what: string): void {
  if (name === undefined || !linesOf(taken).includes(name)) return
  throw new MarketplaceError({
    reason: 'NAME_TAKEN',
    message: `there is already ${what} ${name}`,
    help: 'change it above, which shows its present settings',
  })
}

/** An empty scope is the whole registry. */
export function scopeOf({ scope }: Typed): string {
  return scope ? canonicalScope(scope) : '*'
}

/** Returns when something expires. Without a number of days, it never does. */
export function untilOf({ days }: Typed, { nowMs }: Signing): string | undefined {
  return days ? new Date(nowMs + Number(days) * DAY_MS).toISOString() : undefined
}

/** Returns the values of a field that has one in each line. */
export function linesOf(text: string | undefined): string[] {
  return (text ?? '').split('\n').flatMap((line) => line.trim() || [])
}

/** Returns a command with arguments that may begin with a dash, and must not be read as flags. */
export function command(verbs: string, given: readonly string[], flags: readonly string[] = []): string[] {
  const hasDash = given.some((each) => each.startsWith('-'))
  return [...verbs.split(' '), ...(hasDash ? [...flags, '--', ...given] : [...given, ...flags])]
}

/** Returns a flag with its value, once for each value. As a word of its own, a value such as `--json` would be read as a flag. */
export function option(name: string, values: string | readonly string[] | undefined): string[] {
  const all = typeof values === 'string' ? [values] : (values ?? [])
  return all.flatMap((value) =>
    value === '' ? [] : value.startsWith('-') ? `--${name}=${value}` : [`--${name}`, value],
  )
}

/** Returns a flag without a value, if its box is checked. */
export function flag(name: string, checked: string | boolean | undefined): string[] {
  return checked === undefined || checked === false ? [] : [`--${name}`]
}

/** Returns commands as a POSIX shell reads them, one in each line. */
export function formatCommands(commands: readonly (readonly string[])[]): string {
  return commands.map((words) => ['ggen-market', ...words.map(shellWord)].join(' ')).join('\n')
}
