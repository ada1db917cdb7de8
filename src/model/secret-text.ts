/** A text that nobody may read by accident, such as a passphrase. It prints as `[redacted]`, also as JSON and in `util.inspect`. */
export class SecretText {
  readonly #text: string

  constructor(text: string) {
    this.#text = text
  }

  /** Returns the text itself, for the one call that needs it. */
  reveal(): string {
    return this.#text
  }

  toJSON(): string {
    return '[redacted]'
  }

  toString(): string {
    return '[redacted]'
  }

  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return '[redacted]'
  }
}
