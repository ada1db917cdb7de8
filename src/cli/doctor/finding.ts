import { EXIT, type ExitCode } from '../exit-code.js'

export type Level = 'ok' | 'warning' | 'problem'

/** What is checked. `answers` is whether nodes can be reached. */
export type Check =
  | 'settings'
  | 'program'
  | 'folder'
  | 'space'
  | 'disk speed'
  | 'ports'
  | 'open files'
  | 'memory'
  | 'node'
  | 'certificate'
  | 'answers'
  | 'members'
  | 'versions'
  | 'data'
  | 'clock'
  | 'backups'
  | 'addresses'
  | 'upstreams'

/** The result of one check. */
export interface Finding {
  readonly check: Check
  readonly level: Level
  /** What was found, with its value. */
  readonly message: string
  /** What to do. Absent if there is nothing to do. */
  readonly help?: string | undefined
  /** The member that it is about. */
  readonly node?: string | undefined
}

export function ok(check: Check, message: string, node?: string): Finding {
  return { check, level: 'ok', message, ...(node !== undefined && { node }) }
}

export function warning(check: Check, message: string, help: string, node?: string): Finding {
  return { check, level: 'warning', message, help, ...(node !== undefined && { node }) }
}

export function problem(check: Check, message: string, help: string, node?: string): Finding {
  return { check, level: 'problem', message, help, ...(node !== undefined && { node }) }
}

/** Returns the exit code: as for `cluster verify`, a node that does not answer is less than something that is known to be wrong. */
export function exitCodeOfFindings(findings: readonly Finding[]): ExitCode {
  const problems = findings.filter(({ level }) => level === 'problem')
  if (problems.length === 0) return EXIT.ok
  return problems.every(({ check }) => check === 'answers') ? EXIT.unreachable : EXIT.verification
}
