import type { CallOptions } from './context.js'

/** The sender of content that a node reads again for all callers. No account has a space in its name. */
export const STORED_CONTENT = 'stored content'

/** Returns whose turn in the pool a call takes. Callers without an account share one. */
export function senderOf({ caller }: CallOptions): string {
  return caller?.known?.holder.account?.name ?? ''
}
