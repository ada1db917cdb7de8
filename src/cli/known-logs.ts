import type { KnownLog } from '../client/calls/log-calls.js'
import { isLoopback } from '../model/address.js'
import { bytesToHex, hexToBytes } from '../model/codec.js'
import type { NodeId } from '../model/node-id.js'
import { readUserFile, writeUserFile } from './user-file.js'

const FILE = 'known-logs.json'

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
    await writeUserFile(this.userFolder, FILE, JSON.stringify(Object.fromEntries(logs), undefined, 2))
  }

  async #read(): Promise<Map<string, StoredLog>> {
    // If the file is damaged, the next answer of the registry is accepted, as on a new machine.
    const found = Object.entries((await readUserFile(this.userFolder, FILE)) ?? {})
    return new Map(found.filter((each): each is [string, StoredLog] => isLog(each[1])))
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
