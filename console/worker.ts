import { once } from 'node:events'
import { type MessagePort, parentPort } from 'node:worker_threads'
import { ArchiveReader } from '../src/archive/archive-reader.js'
import { changesOf, diffsOf } from './files/changes.js'
import { excerptOf } from './files/text.js'
import { unpack } from './files/unpack.js'
import { formatReadme } from './readme.js'
import { sdistEntries, zipEntries } from './release/pypi-entries.js'

/** The entries of each kind of archive. */
const READERS = {
  'tar.gz': (chunks: AsyncIterable<Uint8Array>) => new ArchiveReader(chunks).entries(),
  zip: zipEntries,
  sdist: sdistEntries,
}

export type Packing = keyof typeof READERS

/** What threads do for the web UI. @param chunks the stream that comes with a task */
function tasksWith(chunks: AsyncIterable<Uint8Array>) {
  const unpackBlock = (packing: Packing, block: number) => unpack(READERS[packing](chunks), block)
  return { formatReadme, unpackBlock, excerptOf, changesOf, diffsOf }
}

export type Tasks = ReturnType<typeof tasksWith>

/** What a thread says about its task. `pull` asks for the next chunk. */
export type Report = 'pull' | { readonly output: unknown } | { readonly failure: string }

async function* pulled(port: MessagePort): AsyncGenerator<Uint8Array> {
  for (;;) {
    port.postMessage('pull')
    const [chunk] = await once(port, 'message')
    if (!(chunk instanceof Uint8Array)) return
    yield chunk
  }
}

parentPort?.on('message', async ([task, input, port]: [keyof Tasks, unknown[], MessagePort]) => {
  try {
    port.postMessage({ output: await Reflect.apply(tasksWith(pulled(port))[task], undefined, input) })
  } catch (error) {
    port.postMessage({ failure: (error as Error).message })
  }
})
parentPort?.postMessage('ready')
