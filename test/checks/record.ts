import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Check, CheckRun } from './check.js'

/** The last run of each check. Each has its own files, so several checkouts can run other checks at the same time. */
export class CheckRecord {
  constructor(readonly folder: string) {
    mkdirSync(folder, { recursive: true })
  }

  lastRun(check: Check): CheckRun | undefined {
    try {
      const run = JSON.parse(readFileSync(this.#runPath(check), 'utf8'))
      return typeof run.commit === 'string' ? run : undefined
    } catch {
      // The record is a cache. A missing or damaged file only makes the check due.
      return undefined
    }
  }

  write(check: Check, run: CheckRun): void {
    const temporary = `${this.#runPath(check)}.${process.pid}`
    writeFileSync(temporary, `${JSON.stringify(run)}\n`)
    renameSync(temporary, this.#runPath(check))
  }

  logPath(check: Check): string {
    return join(this.folder, `${check.name}.log`)
  }

  #runPath(check: Check): string {
    return join(this.folder, `${check.name}.json`)
  }
}
