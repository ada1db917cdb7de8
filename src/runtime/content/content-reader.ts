/** A function that reads content which others have sent. Its arguments and its result are plain data, but one argument may be a file. */
export interface ContentReader<Read extends (...input: never[]) => unknown = (...input: never[]) => unknown> {
  /** A worker finds the function by it. */
  readonly name: string
  readonly read: Read
  /** Set if its work is in proportion to its arguments, and to what it counts in `expansion.ts`. Small ones are then read in place. */
  readonly isLinear?: boolean
  /** The URL of the module that has it, if workers do not start with it. See {@link readerInModule}. */
  readonly moduleUrl?: string
}

/** Gives each function of a table its key as a name. `src/workers/served-readers.ts` must list the table. */
export function defineReaders<Table extends Readonly<Record<string, ContentReader['read']>>>(
  table: Table,
  traits: Pick<ContentReader, 'isLinear'> = {},
): { readonly [Name in keyof Table]: ContentReader<Table[Name]> } {
  const readers = Object.entries(table).map(([name, read]) => [name, { name, read, ...traits }])
  return Object.fromEntries(readers)
}

/** Returns a reader from the table `READERS` of a module. It never runs in place, so only a worker that needs the module loads it. */
export function readerInModule(
  moduleUrl: string,
  name: string,
): ContentReader<(...input: unknown[]) => unknown> {
  const read = async (...input: unknown[]) => {
    const { READERS } = await import(moduleUrl)
    return READERS[name].read(...input)
  }
  return { name, read, moduleUrl }
}

/** Runs readers, each under a budget of processor time and memory. */
export interface ContentPool {
  /**
   * @param sender who has sent the content, such as an account or an upstream. Senders take turns
   * @throws what the reader throws; LIMIT_EXCEEDED beyond the budget; OVERLOADED if the system has ended the worker; SHUTTING_DOWN
   */
  run<Read extends ContentReader['read']>(
    sender: string,
    reader: ContentReader<Read>,
    ...input: Parameters<Read>
  ): Promise<Awaited<ReturnType<Read>>>
}

/** Runs readers without a budget. It is for a command, which serves nobody else. */
export const NO_POOL: ContentPool = {
  run: async (_sender, { read }, ...input) => (await read(...input)) as never,
}

/** Bytes that can be read from any offset: in memory, on a disk, or in the blob store. */
export interface StoredFile {
  readonly sizeBytes: number
  /** Its hash in hex, if that is known. */
  readonly sha256?: string
  /** Set if all of it is in memory. */
  readonly bytes?: Uint8Array | undefined
  /** Yields exactly these bytes. The range is inside the file. */
  read(offset: number, lengthBytes: number): AsyncIterable<Uint8Array>
  /** A reader calls this for what it unpacks, before it works on that. It throws if that is too much for the main thread. */
  countUnpacked?(bytes: number): void
}

export function fileInMemory(bytes: Uint8Array): StoredFile {
  return {
    bytes,
    sizeBytes: bytes.length,
    async *read(offset, lengthBytes) {
      yield bytes.subarray(offset, offset + lengthBytes)
    },
  }
}

export function isStoredFile(value: unknown): value is StoredFile {
  return typeof (value as Partial<StoredFile> | undefined)?.read === 'function'
}

/** Returns the sender for an upstream, or for all upstreams of a format. No account has a space in its name. */
export function upstreamSender(name: string): string {
  return `upstream ${name}`
}
