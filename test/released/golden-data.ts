import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** A copy of what a release has written, which a test may change. `golden/README.md` lists it. */
export class GoldenData implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), 'ggen-released-'))

  /** @param subfolder the folder in the archive that paths are relative to; default: its top */
  constructor(
    commit: string,
    private readonly subfolder = '',
  ) {
    const archive = fileURLToPath(new URL(`golden/${commit}.tar.gz`, import.meta.url))
    execFileSync('tar', ['-xzf', archive, '-C', this.#folder])
  }

  /** Whether its cluster needs a login. */
  get isPrivate(): boolean {
    return existsSync(join(this.#folder, 'reader'))
  }

  path(name: string): string {
    return join(this.#folder, this.subfolder, name)
  }

  text(name: string): string {
    return readFileSync(this.path(name), 'utf8')
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
