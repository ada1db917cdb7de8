import { MarketplaceError } from '../../model/error.js'
import type { SignedVersion } from '../../model/signed-write.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { parseVersionInput } from '../in-process/in-process-input.js'
import { admitVersion } from './admit-version.js'
import { type Registered, registerAdmitted } from './register.js'

/** The outcome of one of many registrations. */
export type RegisterOutcome = {
  /** Position of the version in the input, from 0. */
  readonly position: number
} & ({ readonly registered: Registered } | { readonly error: MarketplaceError })

/**
 * Most registrations of one caller that are in progress or whose outcome the caller has not read
 * yet. At the limit, the next version is read only after the caller reads an outcome.
 */
export const UNDER_WAY_MAX = 256

/**
 * The registrations of one caller. Signatures are verified in parallel, but versions are proposed
 * in the order of the input. So if the input has two spellings of one package name, the first one
 * is used.
 */
export class RegisterLine {
  /** Settles when the newest version and all earlier ones have been admitted or refused. */
  #last: Promise<unknown> = Promise.resolve()

  constructor(private readonly context: RegistryContext) {}

  /** @throws the errors of `register` */
  register(version: SignedVersion, options: CallOptions = {}): Promise<Registered> {
    const admitted = admitVersion(this.context, version, { caller: options.caller, onThreadPool: true })
    // It may be refused while earlier versions are still being checked. Without this, Node would
    // report an unhandled rejection.
    admitted.catch(() => {})
    const turn = this.#last.then(() => admitted)
    this.#last = turn.catch(() => {})
    return turn.then((verdict) => registerAdmitted(this.context, version, verdict, options))
  }
}

/**
 * Registers many versions, up to {@link UNDER_WAY_MAX} at once, so that they share the waits for
 * disk and majority. Outcomes come in any order, as soon as they are known. A refused version does
 * not stop the others. If the caller stops reading, registrations in progress still finish.
 * @throws errors that are not a MarketplaceError, and errors of the input itself
 */
export async function* registerMany(
  context: RegistryContext,
  versions: AsyncIterable<SignedVersion>,
): AsyncGenerator<RegisterOutcome, void, undefined> {
  const line = new RegisterLine(context)
  const outcomes: RegisterOutcome[] = []
  let underWay = 0
  let ended = false
  let failure: { readonly error: unknown } | undefined
  const told = new Turnstile()
  const taken = new Turnstile()
  const fail = (error: unknown) => {
    failure ??= { error }
    told.open()
    taken.open()
  }
  const one = async (version: SignedVersion, position: number) => {
    try {
      outcomes.push({ position, registered: await line.register(parseVersionInput(version)) })
    } catch (error) {
      if (error instanceof MarketplaceError) outcomes.push({ position, error })
      else fail(error)
    }
    underWay--
    told.open()
  }
  const read = async () => {
    let position = 0
    for await (const version of versions) {
      if (ended || failure !== undefined) return
      underWay++
      void one(version, position++)
      while (underWay + outcomes.length >= UNDER_WAY_MAX && !ended && failure === undefined)
        await taken.passed()
    }
  }
  let reading = true
  void read()
    .catch(fail)
    .finally(() => {
      reading = false
      told.open()
    })
  try {
    for (;;) {
      for (let next = outcomes.shift(); next !== undefined; next = outcomes.shift()) {
        taken.open()
        yield next
      }
      if (failure !== undefined) throw failure.error
      if (!reading && underWay === 0) return
      await told.passed()
    }
  } finally {
    ended = true
    taken.open()
  }
}

/** Wakes its one waiter each time that it is opened. The waiter then checks its condition again. */
export class Turnstile {
  #open: () => void = () => {}

  passed(): Promise<void> {
    return new Promise((resolve) => {
      this.#open = resolve
    })
  }

  open(): void {
    this.#open()
  }
}
