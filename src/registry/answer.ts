import type { Reflected } from '../interface/answer.js'

/** An answer of the interface as a use case gives it. The protocol adds the history. */
export type Unstamped<Answer extends Reflected> = Omit<Answer, 'historyId'>
