import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { quietly } from '../model/quietly.js'
import { writeFileAtomically } from '../runtime/atomic-file.js'

/** Histories that are remembered. Each cluster that the user writes to has one, and each restore adds one. */
const HISTORIES_MAX = 16

export interface Written {
  readonly historyId: string
  readonly index: number
}

/**
 * Remembers the log index of the user's last write in each history, newest first. A search after a publish asks for at least that
 * index, though it runs in another process and perhaps on another node. Losing this file only makes results less fresh, so failures to
 * write it are ignored.
 */
export class WrittenMemory {
  readonly #path: string | undefined

  /** @param userFolder undefined if the user has none; then nothing is remembered */
  constructor(userFolder: string | undefined) {
    this.#path = userFolder && join(userFolder, 'written.json')
  }

  async read(): Promise<readonly Written[]> {
    if (this.#path === undefined) return []
    const text = await readFile(this.#path, 'utf8').catch(() => '')
    const list: unknown = quietly(() => JSON.parse(text))
    return Array.isArray(list) ? list.filter(isWritten).slice(0, HISTORIES_MAX) : []
  }

  async add(written: Written): Promise<void> {
    if (this.#path === undefined) return
    const known = await this.read()
    const before = known.find((each) => each.historyId === written.historyId)
    const index = Math.max(written.index, before?.index ?? 0)
    const others = known.filter((each) => each.historyId !== written.historyId)
    const list = [{ historyId: written.historyId, index }, ...others].slice(0, HISTORIES_MAX)
    await writeFileAtomically(this.#path, `${JSON.stringify(list)}\n`, { folderMode: 0o700 }).catch(() => {})
  }
}

function isWritten(value: unknown): value is Written {
  const { historyId, index } = (value ?? {}) as Partial<Written>
  return typeof historyId === 'string' && Number.isSafeInteger(index) && (index as number) >= 0
}
