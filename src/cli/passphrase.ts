import { MarketplaceError } from '../model/error.js'
import { SecretText } from '../model/secret-text.js'
import type { Shell } from './command-context.js'

const VARIABLE = 'GGEN_MARKET_PASSPHRASE'
/** OpenSSL reads no longer one. */
const BYTES_MAX = 1_000

/** Where commands get the passphrases of encrypted keys: from the variable, or from the user. */
export class Passphrases {
  /** A command that reads a key twice asks once. */
  readonly #given = new Map<string, SecretText>()

  /** @param interactive whether the user can be asked */
  constructor(
    private readonly shell: Pick<Shell, 'env' | 'ask'>,
    private readonly interactive: boolean,
  ) {}

  /** Returns the passphrase for a key file. Undefined if there is none. */
  async find(path: string): Promise<SecretText | undefined> {
    const known = this.#ofVariable() ?? this.#given.get(path)
    if (known !== undefined) return known
    const text = await this.#ask(`Passphrase for ${path}: `)
    if (text === undefined || text === '') return undefined
    const given = new SecretText(text)
    this.#given.set(path, given)
    return given
  }

  /** Returns the passphrase for a new key. The user types it twice. @throws CONFIG_INVALID, INVALID_ARGUMENT */
  async choose(): Promise<SecretText> {
    const ofVariable = this.#ofVariable()
    if (ofVariable !== undefined) return checked(ofVariable)
    const text = await this.#ask('New passphrase: ')
    if (text === undefined)
      throw new MarketplaceError({
        reason: 'CONFIG_INVALID',
        field: VARIABLE,
        message: 'there is no terminal to ask for the passphrase',
        help: `set ${VARIABLE}`,
      })
    const passphrase = checked(new SecretText(text))
    if ((await this.#ask('The same again: ')) === text) return passphrase
    throw refused('the two passphrases differ')
  }

  #ofVariable(): SecretText | undefined {
    const { [VARIABLE]: text = '' } = this.shell.env
    return text === '' ? undefined : new SecretText(text)
  }

  async #ask(question: string): Promise<string | undefined> {
    return this.interactive ? this.shell.ask?.(question, { hidden: true }) : undefined
  }
}

function checked(passphrase: SecretText): SecretText {
  const { length } = new TextEncoder().encode(passphrase.reveal())
  if (length === 0) throw refused('the passphrase is empty')
  if (length > BYTES_MAX) throw refused(`the passphrase has ${length} bytes, the limit is ${BYTES_MAX}`)
  return passphrase
}

function refused(message: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--passphrase',
    message,
    help: 'run the command again; no key was made',
  })
}
