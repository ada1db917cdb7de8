import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { KnownLog } from '../client/calls/log-calls.js'
import { isLoopback } from '../model/address.js'
import { bytesToHex, hexToBytes } from '../model/codec.js'
import type { NodeId } from '../model/node-id.js'
import { writeFileAtomically } from '../runtime/atomic-file.js'
import { noHome } from './user-folder.js'

interface StoredLog {
  readonly note: string
  readonly sets: number
  /** Public keys by node. */
  readonly signers: Readonly<Record<string, string>>
}

/** What this machine knows of the transparency logs of registries, by the address of a node. */
export class KnownLogs {
  /** @param userFolder undefined if the user has none; then nothing is remembered */
  constructor(private readonly userFolder: string | undefined) {}

  /** Registries on this machine are not remembered: developers make them anew all the time. */
  async find(endpoints: readonly string[]): Promise<KnownLog | undefined> {
    const logs = await this.#read()
    const found = endpoints.map((endpoint) => logs.get(endpoint)).find((log) => log !== undefined)
    if (found === undefined) return undefined
    const signers = Object.entries(found.signers).map(([id, key]) => ({
      id: id as NodeId,
      publicKey: hexToBytes(key),
    }))
    return { ...found, signers }
  }

  async save(endpoints: readonly string[], { note, sets, signers }: KnownLog): Promise<void> {
    const places = endpoints.filter((endpoint) => !isLoopback(endpoint))
    if (this.userFolder === undefined || places.length === 0) return
    const logs = await this.#read()
    const keys = Object.fromEntries(signers.map(({ id, publicKey }) => [id, bytesToHex(publicKey)]))
    for (const endpoint of places) logs.set(endpoint, { note, sets, signers: keys })
    const text = `${JSON.stringify(Object.fromEntries(logs), undefined, 2)}\n`
    await writeFileAtomically(this.#path, text, { mode: 0o600, folderMode: 0o700 })
  }

  get #path(): string {
    if (this.userFolder === undefined) throw noHome()
    return join(this.userFolder, 'known-logs.json')
  }

  async #read(): Promise<Map<string, StoredLog>> {
    if (this.userFolder === undefined) return new Map()
    const text = await readFile(this.#path, 'utf8').catch(() => '{}')
    try {
      const found: unknown = JSON.parse(text)
      return new Map(
        Object.entries(found ?? {}).filter((each): each is [string, StoredLog] => isLog(each[1])),
      )
    } catch {
      // As on a new machine, the next answer of the registry is accepted.
      return new Map()
    }
  }
}

function isLog(value: unknown): value is StoredLog {
  const { note, sets, signers } = (value ?? {}) as Partial<StoredLog>
  return (
    typeof note === 'string' &&
    typeof sets === 'number' &&
    typeof signers === 'object' &&
    Object.values(signers ?? {}).every((key) => typeof key === 'string' && /^[0-9a-f]{64}$/.test(key))
  )
}
