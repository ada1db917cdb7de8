import type { FormatId, Sample } from './formats.js'
import type { Answer, Details } from './requests.js'

/** Sends a request about the package of a question. */
export type Send = (route: string, details?: Details) => Promise<Answer>

export interface ProbeContext {
  readonly sample: Sample
  /** Sends a request to the route of the probe, as the caller of the question. */
  ask(details?: Details): Promise<Answer>
  readonly asCaller: Send
  /** It prepares a question, or undoes its change. It throws if the registry refuses. */
  readonly asAdmin: Send
}

/**
 * What a probe tries:
 * - `read` names a package, and `list` finds it without naming it.
 * - `publish` adds a version, `change` alters a package that exists, and `remove` deletes it.
 * - `enter` needs no right for any package.
 */
export type ProbeKind = 'read' | 'list' | 'publish' | 'change' | 'remove' | 'enter'

export const READS: readonly ProbeKind[] = ['read', 'list']
export const WRITES: readonly ProbeKind[] = ['publish', 'change', 'remove']

/** One way to ask a route. */
export interface Probe {
  /** A key of the route table. In the lists of probes, the name of a gRPC method stands for its routes. */
  readonly route: string
  /** It tells the probes of one route apart. */
  readonly variant?: string
  readonly kind: ProbeKind
  readonly formats: readonly FormatId[]
  /** By default it sends one request without details. */
  run?(context: ProbeContext): Promise<Answer>
  /** For a read that also succeeds without the package: what only an answer with the package contains. */
  evidence?(sample: Sample): string
}
