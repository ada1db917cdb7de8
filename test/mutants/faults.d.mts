/** One small wrong change of the source. */
export interface Fault {
  readonly name: string
  readonly file: string
  /** Stands exactly once in the file. */
  readonly find: string
  readonly replace: string
  /** The command of vitest that catches it. Without one, the simulation does. */
  readonly runner?: readonly string[]
  /** Further changes of the same fault. */
  readonly also?: readonly Pick<Fault, 'file' | 'find' | 'replace'>[]
}

export const FAULTS: readonly Fault[]
